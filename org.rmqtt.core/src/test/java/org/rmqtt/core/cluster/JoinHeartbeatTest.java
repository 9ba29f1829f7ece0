package org.rmqtt.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.core.env.Environment;

class JoinHeartbeatTest {
    private static <T> T fake(Class<T> type, BiFunction<String, Object[], Object> calls) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> calls.apply(method.getName(), arguments)));
    }

    @Test
    void continuesAfterTheNetworkHasRestartedUntilTheJoinIsDone() {
        Queue<Runnable> timers = new ArrayDeque<>();
        List<Object> receivers = new ArrayList<>();
        Environment env = fake(Environment.class, (method, arguments) -> {
            timers.add((Runnable) arguments[0]);
            Object timer = new CompletableFuture<Void>();
            return timer;
        });
        PeerNetwork network = fake(PeerNetwork.class, (method, arguments) -> {
            if (method.equals("ask")) {
                receivers.add(arguments[0]);
            }
            return method.equals("peers") ? List.of(2L) : new CompletableFuture<byte[]>();
        });
        JoinHeartbeat heartbeat = new JoinHeartbeat(env, null);
        CompletableFuture<Void> join = new CompletableFuture<>();
        heartbeat.use(network);
        heartbeat.sendUntil(join, 100);

        heartbeat.use(null);
        timers.remove().run();
        heartbeat.use(network);
        timers.remove().run();
        join.complete(null);
        timers.remove().run();

        assertThat(receivers).containsExactly(2L, 2L);
        assertThat(timers).isEmpty();
    }
}
