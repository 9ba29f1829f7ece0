package org.rmqtt.container;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.rmqtt.api.broker.PluginRegistry;
import org.rmqtt.test.support.format.Stub;

class BundleControlTest {
    private final BlockingQueue<String> calls = new LinkedBlockingQueue<>();

    private Bundle bundle(String name) {
        return Stub.of(
                Bundle.class,
                Map.of(
                        "getSymbolicName",
                        name,
                        "getState",
                        Bundle.ACTIVE,
                        "getHeaders",
                        FrameworkUtil.asDictionary(
                                name.endsWith("storage")
                                        ? Map.of(PluginRegistry.HEADER, "rmqtt-session-storage")
                                        : Map.of()),
                        "stop",
                        (Stub.Answer) options -> calls.add("stop " + name),
                        "start",
                        (Stub.Answer) options -> calls.add("start " + name)));
    }

    @Test
    void aRestartClosesTheListenersFirstAndLeavesTheContainerRunning() throws Exception {
        Bundle[] bundles = Stream.of(
                        "system.bundle", "org.rmqtt.core", "org.rmqtt.session.storage", "org.rmqtt.transport")
                .map(this::bundle)
                .toArray(Bundle[]::new);

        new BundleControl(Stub.of(BundleContext.class, Map.of("getBundles", bundles))).restart();

        List<String> seen = new ArrayList<>();
        while (seen.size() < 6) {
            seen.add(String.valueOf(calls.poll(1, TimeUnit.MINUTES)));
        }
        assertThat(seen)
                .containsExactly(
                        "stop org.rmqtt.transport",
                        "stop org.rmqtt.core",
                        "stop org.rmqtt.session.storage",
                        "start org.rmqtt.session.storage",
                        "start org.rmqtt.core",
                        "start org.rmqtt.transport");
    }
}
