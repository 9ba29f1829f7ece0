package org.rmqtt.http.api.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AddressTermTest {
    @ParameterizedTest
    @CsvSource({
        "fd09::2, fd09:0:0:0:0:0:0:2, true",
        "[FD09:0000::2], fd09:0:0:0:0:0:0:2, true",
        "fd09:0:0:0:0:0:0:2, fd09:0:0:0:0:0:0:2, true",
        "fd09::2, fd09:0:0:0:0:0:0:20, false",
        "fd09::/64, fd09:0:0:0:0:0:0:0/64, true",
        "fe80::1, fe80:0:0:0:0:0:0:1%eth0, true",
        "[fe80::1%eth0], fe80:0:0:0:0:0:0:1%eth0, true",
        "fe80::1%eth1, fe80:0:0:0:0:0:0:1%eth0, false",
        "::ffff:10.0.0.7, 10.0.0.7, true",
        "127.0.0.1, 0:0:0:0:0:0:0:1, false",
        "localhost, 127.0.0.1, false",
        "unresolved, unresolved, true"
    })
    void matchesByValue(String term, String printed, boolean matches) {
        assertThat(new AddressTerm(term).matches(printed)).isEqualTo(matches);
    }
}
