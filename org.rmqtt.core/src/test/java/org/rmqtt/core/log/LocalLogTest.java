package org.rmqtt.core.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.SubscriptionOptions;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.Command;
import org.rmqtt.state.CommandCost;
import org.rmqtt.state.CommandReply;
import org.rmqtt.state.StateObserver;

class LocalLogTest {
    private final BrokerState state = new BrokerState(new StateObserver() {});
    private final Command.NodeRef node =
            ((CommandReply.Up) state.apply(1, new Command.NodeUp(1, 1, 1, BrokerState.LEVEL, 0))).node();
    private final Queue<Runnable> background = new ArrayDeque<>();
    private final LocalLog log = new LocalLog(state, background::add, 10 * CommandCost.BASE, () -> {}, () -> null);

    private void runBackground() {
        while (!background.isEmpty()) {
            background.remove().run();
        }
    }

    @Test
    void aSubmitterAppliesOnlyItsBudgetOfWhatOthersSubmit() {
        List<Integer> all = IntStream.range(0, 100).boxed().toList();
        List<Integer> applied = new ArrayList<>();
        log.execute(() -> all.forEach(i -> log.submit(new Command.Done(node, 0), reply -> applied.add(i))));
        assertThat(applied).hasSizeBetween(1, 10);
        runBackground();
        assertThat(applied).isEqualTo(all);
    }

    @Test
    void aLargeSessionEndsInTheBackground() {
        log.submit(new Command.Claim(node, "backend", 1, true, 0, null, 10, 0), ReplyHandler.NONE);
        long epoch = state.client("backend").epoch();
        for (int i = 1; i <= 200; i++) {
            Command.Filter filter = new Command.Filter(
                    TopicFilter.parse("t/" + i).orElseThrow(), SubscriptionOptions.of(QoS.AT_MOST_ONCE));
            log.submit(new Command.Subscribe(node, "backend", epoch, i, List.of(filter), false), ReplyHandler.NONE);
        }
        log.submit(new Command.Disconnected(node, "backend", epoch, 0, false, 0), ReplyHandler.NONE);
        assertThat(state.client("backend").subscriptions()).hasSize(200);
        runBackground();
        assertThat(state.client("backend")).isNull();
    }
}
