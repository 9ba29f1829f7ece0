package org.rmqtt.transport.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.security.Network;

class TrustedProxiesTest {
    private final TrustedProxies proxies =
            new TrustedProxies(List.of(Network.parse("127.0.0.1"), Network.parse("10.0.0.0/8")));

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
                    127.0.0.2 |                                | | 127.0.0.2
                    127.0.0.2 | 127.0.0.1                      | | 0.0.0.0
                    127.0.0.2 | | for=192.0.2.7                  | 0.0.0.0
                    192.0.2.7 | 127.0.0.1                      | | 192.0.2.7
                    127.0.0.1 |                                | | 0.0.0.0
                    10.0.0.1  |                                | | 10.0.0.1
                    127.0.0.1 | 127.0.0.1                      | | 127.0.0.1
                    127.0.0.1 | 127.0.0.1, 192.0.2.7           | | 192.0.2.7
                    127.0.0.1 | junk, 192.0.2.7:4711, 10.0.0.1 | | 192.0.2.7
                    127.0.0.1 | ::1, 10.0.0.1                  | | 10.0.0.1
                    10.0.0.1  | ::ffff:127.0.0.1               | | 10.0.0.1
                    ::1       | 2001:db8::7                    | | 2001:db8::7
                    127.0.0.1 | 127.0.0.1, localhost           | | 0.0.0.0
                    127.0.0.1 | 127.0.0.1,                     | | 0.0.0.0
                    127.0.0.1 | 300.1.1.1                      | | 0.0.0.0
                    127.0.0.1 | | proto=https;For="[2001:db8::7]:4711"   | 2001:db8::7
                    127.0.0.1 | | for=127.0.0.1;a=", for=192.0.2.7       | 192.0.2.7
                    127.0.0.1 | | for=192.0.2.7;host="a,for=127.0.0.1;b" | 0.0.0.0
                    127.0.0.1 | | for=127.0.0.1, for=_hidden             | 0.0.0.0
                    127.0.0.1 | 192.0.2.7 | for=192.0.2.7 | 192.0.2.7
                    127.0.0.1 | 192.0.2.7 | for=127.0.0.1 |
                    127.0.0.1 | 127.0.0.1 | for=192.0.2.7 |
                    """)
    void believesOnlyWhatATrustedProxyHasWritten(String peer, String forwardedFor, String forwarded, String client) {
        HttpHeaders headers = new DefaultHttpHeaders();
        Optional.ofNullable(forwardedFor).ifPresent(value -> headers.add("x-forwarded-for", value));
        Optional.ofNullable(forwarded).ifPresent(value -> headers.add("forwarded", value));

        assertThat(proxies.client(Network.parse(peer).address(), headers))
                .isEqualTo(Optional.ofNullable(client)
                        .map(text -> Network.parse(text).address()));
    }
}
