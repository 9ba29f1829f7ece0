package org.rmqtt.alarms;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.broker.MissingHooks;
import org.rmqtt.api.broker.PluginMonitor;
import org.rmqtt.api.operation.Alarm;
import org.rmqtt.api.operation.AlarmListener;
import org.rmqtt.api.operation.AlarmSource;

class GuardedServicesTest {
    private final List<Class<?>> failed = new ArrayList<>();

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
                failed.add(type);
                return fallback;
            }
        }
    });

    private static <T> T throwing(Class<T> type) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    throw new NoClassDefFoundError();
                }));
    }

    @Test
    void aFaultyAlarmSourceHidesNoOtherAlarm() {
        AlarmSource.Condition full = new AlarmSource.Condition("disk", "", "full");
        List<AlarmSource> sources = List.of(
                throwing(AlarmSource.class),
                () -> List.of(new AlarmSource.Condition("disk", null, null)),
                () -> List.of(full));

        assertThat(guarded.conditions(sources)).containsExactly(full);
        assertThat(failed).containsExactly(AlarmSource.class, AlarmSource.class);
    }

    @Test
    void aListenerThatStartsLaterGetsEachActiveAlarmOnce() {
        List<AlarmListener> listeners = new ArrayList<>();
        AlarmDelivery delivery = new AlarmDelivery(guarded, listeners);
        Alarm active = new Alarm(1, "queue", "orders", "dead letters", 1, 0);
        delivery.onAlarm("dead letters", active);
        delivery.onAlarm("no workers", new Alarm(1, "queue", "orders", "no workers", 1, 0));
        delivery.onAlarm("no workers", new Alarm(1, "queue", "orders", "no workers", 1, 2));

        List<Alarm> heard = new ArrayList<>();
        for (int start = 0; start < 2; start++) {
            listeners.add(heard::add);
            delivery.catchUp();
            listeners.clear();
        }

        assertThat(heard).containsExactly(active);
    }

    @Test
    void aFaultyAlarmListenerDoesNotSilenceTheNext() {
        List<Alarm> heard = new ArrayList<>();
        Alarm alarm = new Alarm(1, "disk", "", "full", 1, 0);
        guarded.publish(alarm, List.of(throwing(AlarmListener.class), heard::add));

        assertThat(heard).containsExactly(alarm);
    }
}
