package org.rmqtt.itest.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerUrlIT {
    @ParameterizedTest
    @CsvSource({
        "mqtt, server, WSS://my_broker.:443/mqtt?a=b, true",
        "mqtt, server, 'tcp://[fe80::1%eth0]:1883', true",
        "mqtt, server, tcp://a:70000, false",
        "mqtt, server, tcp://a/path, false",
        "kafka, servers, 'kafka_1, [::1]:9092', true",
        "kafka, servers, a:b, false",
        "nats, servers, 'NATS://u:p@nats_1:4222,b', true",
        "nats, servers, http://a, false",
        "pulsar, servers, 'Pulsar+SSL://a_b:6651,c:6651', true",
        "pulsar, servers, pulsar://a b, false",
        "reductstore, servers, HTTP://reduct_1:8383/, true",
        "reductstore, servers, http://a:0, false"
    })
    void theCheckAcceptsWhatALinkCanConnectTo(String kind, String key, String address, boolean isValid) {
        assertThat(BridgeKeysIT.schema("rmqtt-bridge-egress-" + kind)
                        .read(Map.of("bridges.0." + key, address))
                        .findings())
                .hasSize(isValid ? 0 : 1);
    }
}
