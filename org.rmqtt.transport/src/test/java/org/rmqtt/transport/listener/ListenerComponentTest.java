package org.rmqtt.transport.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import java.io.IOException;
import java.net.ServerSocket;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.rmqtt.transport.fixture.EchoGate;
import org.rmqtt.transport.fixture.TestLoops;

class ListenerComponentTest {
    private final TestLoops loops = TestLoops.best(1);
    private ListenerComponent component;

    @AfterEach
    void stop() {
        component.deactivate();
        loops.close();
    }

    private void open(Object... keysAndValues) {
        component = new ListenerComponent(properties(keysAndValues), loops, new EchoGate(), null);
    }

    private static Map<String, Object> properties(Object... keysAndValues) {
        Map<String, Object> properties = new HashMap<>();
        properties.put("service.pid", ListenerComponent.PID + "~ws.site.7");
        properties.put("addr", "127.0.0.1:0");
        for (int i = 0; i < keysAndValues.length; i += 2) {
            properties.put((String) keysAndValues[i], keysAndValues[i + 1]);
        }
        return properties;
    }

    @Test
    void isThereWithItsReasonWhenItsConfigurationIsWrongAndOpensWhenItIsRight() {
        open("max_packet_size", 10);

        assertThat(component.name()).isEqualTo("ws.site.7");
        assertThat(component.kind()).isEqualTo("ws");
        assertThat(component.boundAddress()).isNull();
        assertThat(component.trouble()).contains("max_packet_size = 10: it must be from 64 to");

        component.modified(properties("max_packet_size", "10KB"));

        assertThat(component.trouble()).isEmpty();
        assertThat(component.boundAddress()).isNotNull();
    }

    @Test
    void isNoTroubleWhenItIsSwitchedOff() {
        open("max_packet_size", 10, "enable", "off");

        assertThat(component.trouble()).isEmpty();
    }

    @Test
    void saysTheLastReasonWhileItsAddressIsTaken() throws IOException {
        try (ServerSocket first = new ServerSocket(0);
                ServerSocket second = new ServerSocket(0)) {
            open("addr", "127.0.0.1:" + first.getLocalPort());
            assertThat(component.trouble()).contains(":" + first.getLocalPort());

            component.modified(properties("addr", "127.0.0.1:" + second.getLocalPort()));

            assertThat(component.trouble()).contains(":" + second.getLocalPort());
        }
    }

    @Test
    void opensOnceItsAddressIsFree() throws IOException {
        try (ServerSocket previous = new ServerSocket(0)) {
            open("addr", "127.0.0.1:" + previous.getLocalPort());
            assertThat(component.boundAddress()).isNull();
        }
        until(
                "the listener is open",
                () -> component.boundAddress() != null && component.trouble().isEmpty());
    }
}
