package org.rmqtt.http.api.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostsTest {
    @ParameterizedTest
    @CsvSource({
        "::, 0.0.0.0:1883",
        "10.0.0.1, 10.0.0.1:1883",
        "::1, [::1]:1883",
        "fd00::, [fd00::]:1883",
        "fd00:0:0:10::5, [fd00:0:0:10::5]:1883",
        "1:0:0:2:0:0:3:4, [1::2:0:0:3:4]:1883"
    })
    void anAddressHasItsShortestForm(String host, String expected) {
        assertThat(Hosts.format(new InetSocketAddress(host, 1883))).isEqualTo(expected);
    }
}
