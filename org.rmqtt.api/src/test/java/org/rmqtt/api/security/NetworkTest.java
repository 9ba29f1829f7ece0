package org.rmqtt.api.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NetworkTest {
    @ParameterizedTest
    @CsvSource({
        "10.0.0.0/8,10.255.0.1,true",
        "10.0.0.0/9,10.128.0.1,false",
        "10.1.2.3/31,10.1.2.2,true",
        "10.0.0.1,10.0.0.10,false",
        "0.0.0.0/0,1.2.3.4,true",
        "0.0.0.0/0,fd00::1,false",
        "fd00::/8,FDAB::7,true",
        "[fd00::]/9,fd80::,false",
        "127.0.0.1,::1,true",
        "10.0.0.0/8,::ffff:10.0.0.1,true"
    })
    void hasItsAddresses(String network, String address, boolean expected) {
        assertThat(Network.parse(network).contains(Network.parse(address).address()))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "localhost",
                "10.1",
                "10.0.0.256",
                "010.0.0.1",
                "10.0.0.1:1883",
                "10.0.0.0/33",
                "fd00:::1",
                "::/129"
            })
    void takesNothingElse(String text) {
        assertThatThrownBy(() -> Network.parse(text)).isInstanceOf(IllegalArgumentException.class);
    }

    @ParameterizedTest
    @CsvSource({
        "192.0.2.7, 192.0.2.1, 192.0.2.7",
        "2001:db8::7, 2001:db8:1::1, 2001:db8::/64",
        "2001:db8::7, 192.0.2.1, 2001:db8::/64",
        "2001:db8::7, 2001:db8::1, 2001:db8::7",
        "fd12::7, 192.0.2.1, fd12::7",
        "fe80::7, 192.0.2.1, fe80::7",
        "::1, 192.0.2.1, ::1"
    })
    void theDevicesOfALanAreSeparateHosts(String client, String server, String host) {
        assertThat(Network.ofHost(
                        Network.parse(client).address(), Network.parse(server).address()))
                .isEqualTo(Network.parse(host));
    }
}
