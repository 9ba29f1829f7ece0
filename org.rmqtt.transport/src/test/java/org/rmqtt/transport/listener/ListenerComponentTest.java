package org.rmqtt.transport.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.rmqtt.test.support.Await.until;

import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.test.support.Ports;
import org.rmqtt.transport.fixture.EchoGate;
import org.rmqtt.transport.fixture.TestLoops;

class ListenerComponentTest {
    private final TestLoops loops = TestLoops.best(1);
    private final AtomicBoolean isRegistered = new AtomicBoolean();
    private ListenerComponent component;

    @AfterEach
    void stop() throws InterruptedException {
        component.deactivate();
        loops.close();
    }

    private void open(Object... keysAndValues) {
        activate(properties(keysAndValues));
        until("the services are registered", isRegistered::get);
    }

    private void activate(Map<String, Object> properties) {
        component = new ListenerComponent(properties, loops, new EchoGate(), null, opened -> {
            isRegistered.set(true);
            return () -> isRegistered.set(false);
        });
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

        until(
                "the listener is open",
                () -> component.boundAddress() != null && component.trouble().isEmpty());
    }

    @Test
    void neitherActivationNorModificationWaitsForTheListenerToOpen() throws InterruptedException {
        // binding needs the event loop
        CompletableFuture<Void> resumed = new CompletableFuture<>();
        loops.all().get(0).execute(resumed::join);
        try {
            assertTimeoutPreemptively(Duration.ofMinutes(5), () -> {
                activate(properties());
                component.modified(properties("max_packet_size", "10KB"));
            });
            assertThat(isRegistered).isFalse();
        } finally {
            resumed.complete(null);
        }

        until("the services are registered", isRegistered::get);
        assertThat(component.boundAddress()).isNotNull();

        component.deactivate();
        assertThat(isRegistered).isFalse();
        assertThat(component.boundAddress()).isNull();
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

            until("the reason is the last one", () -> component.trouble().contains(":" + second.getLocalPort()));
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

    @Test
    void anEditThatCannotBindRaisesAnAlarmUntilARetrySucceeds(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("d/s");
        open();
        String previous = component.address();

        component.modified(properties("addr", "unix:" + file));

        until("the alarm is raised", () -> !component.conditions().isEmpty());
        assertThat(component.conditions()).singleElement().satisfies(alarm -> {
            assertThat(alarm.kind()).isEqualTo("configuration");
            assertThat(alarm.text()).contains("failed to bind unix:" + file, "until a retry succeeds");
        });
        assertThat(component.address()).isEqualTo(previous);
        assertThat(component.trouble()).isEmpty();

        Files.createDirectory(file.getParent());

        until("the alarm is cleared", () -> component.conditions().isEmpty());
        assertThat(component.address()).isEqualTo("unix:" + file);
    }

    @Test
    void anEditIsNotRetriedIfThatWouldCloseTheSocket() {
        int port = Ports.free();
        open("addr", "0.0.0.0:" + port);

        // no interface has this address, which is reserved for documentation
        component.modified(properties("addr", "192.0.2.1:" + port));

        until("the alarm is raised", () -> !component.conditions().isEmpty());
        assertThat(component.conditions().get(0).text()).endsWith("until the next change");
        assertThat(component.address()).isEqualTo("0.0.0.0:" + port);
    }
}
