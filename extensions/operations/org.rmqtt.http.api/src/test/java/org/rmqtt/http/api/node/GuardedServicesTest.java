package org.rmqtt.http.api.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.bridge.BridgeControl;
import org.rmqtt.api.broker.MissingHooks;
import org.rmqtt.api.broker.PluginMonitor;
import org.rmqtt.api.plugin.PluginFigures;

class GuardedServicesTest {
    private final GuardedServices guarded = new GuardedServices(new PluginMonitor() {
        @Override
        public List<Faults> faults() {
            return List.of();
        }

        @Override
        public MissingHooks missingHooks() {
            throw new UnsupportedOperationException();
        }

        @Override
        public List<StuckLoop> stuckLoops() {
            return List.of();
        }

        @Override
        public <T, R> R call(Class<T> type, T service, Function<T, R> call, R fallback) {
            try {
                return call.apply(service);
            } catch (RuntimeException | LinkageError e) {
                return fallback;
            }
        }
    });

    private static <T> T answering(Class<T> type, Object result) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    if (result instanceof Throwable failure) {
                        throw failure;
                    }
                    return result;
                }));
    }

    @Test
    void faultyMetricsAndBridgesAreLeftOut() {
        List<PluginFigures> plugins = List.of(
                answering(PluginFigures.class, new NoClassDefFoundError()),
                answering(PluginFigures.class, Collections.singletonMap("sent", null)),
                answering(PluginFigures.class, Map.of("sent", 1L)));

        assertThat(guarded.figures(plugins))
                .extracting(PluginFigures::counters)
                .containsExactly(Map.of(), Map.of(), Map.of("sent", 1L));
        assertThat(guarded.bridges(List.of(answering(BridgeControl.class, new NoClassDefFoundError()))))
                .isEmpty();
    }
}
