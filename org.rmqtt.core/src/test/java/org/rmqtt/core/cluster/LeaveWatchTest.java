package org.rmqtt.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.rmqtt.core.cluster.failover.LeaveBarrier;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.StateObserver;
import org.rmqtt.state.StateObservers;

/** An event that is not passed on does nothing by default, and no compiler says so. */
class LeaveWatchTest {
    static Method[] events() {
        return Stream.of(StateObserver.class.getDeclaredMethods())
                .filter(Method::isDefault)
                .toArray(Method[]::new);
    }

    @ParameterizedTest
    @MethodSource("events")
    void thoseWhoFollowTheStateHearAllWhileTheNodeLeaves(Method event) throws Exception {
        List<Method> heard = new ArrayList<>();
        StateObserver follower = (StateObserver) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {StateObserver.class},
                (proxy, method, arguments) -> heard.add(method));
        StateObserver watch = new LeaveWatch(new NodeRef(1, 1), List::of, new LeaveBarrier(List.of(2L)))
                .around(new StateObservers(List.of(follower)));
        Map<Class<?>, Object> some =
                Map.of(long.class, 1L, int.class, 1, boolean.class, true, NodeRef.class, new NodeRef(2, 1));

        event.invoke(watch, Stream.of(event.getParameterTypes()).map(some::get).toArray());

        assertThat(heard).containsExactly(event);
    }
}
