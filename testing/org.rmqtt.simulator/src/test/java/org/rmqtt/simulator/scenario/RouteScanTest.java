package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.broker.RouteView;
import org.rmqtt.api.mqtt.QoS;

/** Searching the subscriptions of many clients. */
class RouteScanTest extends ScriptedScenario {
    /** More than are scanned in one step. */
    private static final int SUBSCRIBERS = 2_500;

    @BeforeEach
    void startCluster() {
        start(2);
        List<String> ids = IntStream.range(0, SUBSCRIBERS)
                .mapToObj(i -> client("c" + i, true).id())
                .toList();
        subscribers(ids.subList(0, SUBSCRIBERS / 2), 1, "t", QoS.AT_MOST_ONCE);
        subscribers(ids.subList(SUBSCRIBERS / 2, SUBSCRIBERS), 2, "t", QoS.AT_MOST_ONCE);
    }

    private List<RouteView> scan(Predicate<RouteView> wanted, int limit) {
        return await(runtime(1).routes(wanted, limit));
    }

    @Test
    void allAreFoundInOrder() {
        List<RouteView> all = scan(route -> true, Integer.MAX_VALUE);
        assertThat(all).hasSize(SUBSCRIBERS).isSortedAccordingTo(Comparator.comparing(RouteView::clientId));
        assertThat(scan(route -> route.nodeId() == 2, Integer.MAX_VALUE)).hasSize(SUBSCRIBERS / 2);
        assertThat(scan(route -> route.clientId().equals("c2499"), 10)).hasSize(1);
    }

    @Test
    void whatIsEnoughEndsIt() {
        AtomicInteger asked = new AtomicInteger();
        assertThat(scan(route -> asked.incrementAndGet() > 0, 10)).hasSize(10);
        assertThat(asked).hasValue(10);
    }

    @Test
    void aTestThatFailsLeavesNobodyWaiting() {
        assertThatThrownBy(() -> scan(
                        route -> {
                            throw new IllegalStateException("cannot say");
                        },
                        10))
                .hasMessageContaining("cannot say");
    }
}
