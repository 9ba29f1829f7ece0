package org.rmqtt.http.api.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.bridge.BridgeControl;
import org.rmqtt.api.broker.PluginMonitor;
import org.rmqtt.api.operation.Alarm;
import org.rmqtt.api.operation.AlarmListener;
import org.rmqtt.api.operation.AlarmSource;
import org.rmqtt.api.plugin.PluginFigures;

class GuardedServicesTest {
    private final List<Class<?>> failed = new ArrayList<>();

    private final GuardedServices guarded = new GuardedServices(new PluginMonitor() {
        @Override
        public List<Faults> faults() {
            return List.of();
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
                failed.add(type);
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
    void aFaultyAlarmSourceHidesNoOtherAlarm() {
        AlarmSource.Condition full = new AlarmSource.Condition("disk", "", "full");
        List<AlarmSource> sources = List.of(
                answering(AlarmSource.class, new NoClassDefFoundError()),
                () -> List.of(new AlarmSource.Condition("disk", null, null)),
                () -> List.of(full));

        assertThat(guarded.conditions(sources)).containsExactly(full);
        assertThat(failed).containsExactly(AlarmSource.class, AlarmSource.class);
    }

    @Test
    void aFaultyAlarmListenerDoesNotSilenceTheNext() {
        List<Alarm> heard = new ArrayList<>();
        Alarm alarm = new Alarm(1, "disk", "", "full", 1, 0);
        guarded.listeners(List.of(answering(AlarmListener.class, new NoClassDefFoundError()), heard::add))
                .forEach(listener -> listener.onAlarm(alarm));

        assertThat(heard).containsExactly(alarm);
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
