package org.rmqtt.config.key;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CatalogTest {
    @ParameterizedTest
    @CsvSource({
        "tcp.external.addr, tcp, external, addr",
        "tcp.site.7.max_inflight, tcp, site.7, max_inflight",
        "tcp.site.7.adr, tcp, site.7, adr",
        "quic.external.addr, quic, external, addr"
    })
    void listenerNameMayHaveDots(String path, String kind, String name, String key) {
        assertThat(ListenerPath.of(path)).contains(new ListenerPath(kind, name, key));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "tcp", "tcp.addr", "tcp..addr", ".external.addr", "tcp.external."})
    void whatLacksAPartIsNoListenerPath(String path) {
        assertThat(ListenerPath.of(path)).isEmpty();
    }
}
