package org.rmqtt.config.sync;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Collections;
import java.util.Map;
import org.junit.jupiter.api.Test;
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
}
