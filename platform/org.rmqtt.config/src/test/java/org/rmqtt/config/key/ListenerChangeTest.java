package org.rmqtt.config.key;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.test.support.Ports;

class ListenerChangeTest {
    private static final Map<String, Object> DEFAULTS = Map.of("cert", "server.pem");

    private final String address = "127.0.0.1:" + Ports.free();

    @Test
    void aNewListenerNeedsItsOwnCertificateOrAnInheritedOne() {
        Map<String, Object> keys = Map.of("addr", address);

        assertThatCode(() -> ListenerChange.check("wss.web", Map.of(), keys, DEFAULTS))
                .doesNotThrowAnyException();
        assertThatThrownBy(() -> ListenerChange.check("wss.web", Map.of(), keys, Map.of()))
                .hasMessage("missing key cert");
    }

    @Test
    void aRemovedCertificateFallsBackToTheInheritedOne() {
        Map<String, Object> current = Map.of("addr", address, "cert", "own.pem");

        assertThatCode(() -> ListenerChange.check("wss.web", current, Collections.singletonMap("cert", null), DEFAULTS))
                .doesNotThrowAnyException();
    }

    @Test
    void aUnixSocketMayReplaceOnlyAStaleOne(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("s");
        Map<String, Object> keys = Map.of("addr", "unix:" + file);
        ThrowingCallable add = () -> ListenerChange.check("tcp.local", Map.of(), keys, Map.of());

        assertThatCode(add).doesNotThrowAnyException();
        try (ServerSocketChannel owner = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            owner.bind(UnixDomainSocketAddress.of(file));
            assertThatThrownBy(add).hasMessageContaining("in use");
            ListenerChange.check("tcp.local", keys, Map.of("max_inflight", 1), Map.of());
        }
        assertThatCode(add).doesNotThrowAnyException();
        Files.delete(file);
        Files.createFile(file);
        assertThatThrownBy(add).hasMessageContaining("not a socket");
    }

    @Test
    void aSocketPathHasTheListenersLengthLimit(@TempDir Path directory) {
        Map<String, Object> keys = Map.of("addr", "unix:" + directory.resolve("s".repeat(107)));

        assertThatThrownBy(() -> ListenerChange.check("tcp.local", Map.of(), keys, Map.of()))
                .hasMessageContaining("longer than 106 bytes");
    }
}
