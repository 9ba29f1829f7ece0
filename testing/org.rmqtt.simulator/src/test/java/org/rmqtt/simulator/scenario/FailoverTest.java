package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.rmqtt.api.feed.Feed;
import org.rmqtt.api.feed.FeedSettings;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.topic.DirectTopics;
import org.rmqtt.simulator.kernel.Dice;
import org.rmqtt.simulator.kernel.SimExecutor;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;

/**
 * The receivers that the random simulation does not have: the feed of a bridge, and a client that messages name directly. Their node
 * fails while messages are in flight, and each acknowledged message must arrive in order.
 */
class FailoverTest extends ClusterScenario {
    private static final int FAULTS = 3;
    private static final int TICK_MILLIS = 20;

    private final Map<Long, Feed> feeds = new TreeMap<>();

    /** What the bridge has written to its target, on any node. */
    private final List<String> bridged = new ArrayList<>();

    private Dice dice;
    private SimClient publisher;
    private SimClient sender;
    private SimClient receiver;
    private boolean isPublishing = true;
    private int published;

    @Seeded
    void nothingIsLostWhenTheNodeCrashes(long seed) {
        run(seed, SimNode::kill);
    }

    @Seeded
    void nothingIsLostWhenTheNodeLosesPower(long seed) {
        run(seed, SimNode::losePower);
    }

    @Seeded
    void nothingIsLostWhenTheNodeShutsDownGracefully(long seed) {
        run(seed, node -> terminate(node.id()));
    }

    private void run(long seed, Consumer<SimNode> fault) {
        dice = create(seed, SimCluster.Settings.of(3))
                .start()
                .scheduler()
                .dice()
                .split();
        cluster.nodes().forEach(this::openFeed);
        publisher = persistent("publisher", 1);
        sender = persistent("sender", 2);
        receiver = persistent("receiver", 3);
        tick();
        for (int i = 0; i < FAULTS; i++) {
            failReadingNode(fault);
        }
        isPublishing = false;

        until("all messages are acknowledged", () -> publisher.isQuiet() && sender.isQuiet());
        cluster.scheduler().runFor(2 * cluster.settings().downTimeout().toMillis());
        List<String> all =
                IntStream.range(0, published).mapToObj(Integer::toString).toList();
        // a batch that was written and not acknowledged is read again
        assertThat(bridged.stream().distinct()).containsExactlyElementsOf(all);
        assertThat(receiver.received()).containsExactlyElementsOf(all);
    }

    private void failReadingNode(Consumer<SimNode> fault) {
        until("a node reads the feed", () -> feeds.values().stream().anyMatch(Feed::isHere));
        SimNode node = cluster.nodes().stream()
                .filter(each -> feeds.get(each.id()).isHere())
                .findFirst()
                .orElseThrow();
        receiver.close();
        receiver.connect(node);
        cluster.scheduler().runFor(dice.between(500, 1000));
        int before = bridged.size();
        until("the bridge is busy", () -> bridged.size() > before);

        fault.accept(node);
        feeds.remove(node.id());
        // shorter or longer than the down timeout
        cluster.scheduler().runFor(dice.pick(List.of(100, 8000)));
        cluster.start();
        openFeed(node);
    }

    private void openFeed(SimNode node) {
        SimExecutor bridge = node.process().newThread("bridge");
        Feed feed = runtime(node.id())
                .feed(
                        FeedSettings.of("feed", "t"),
                        batch -> bridge.schedule(
                                () -> {
                                    if (!batch.isWithdrawn()) {
                                        batch.messages()
                                                .forEach(message -> bridged.add(SimClient.text(message.payload())));
                                        batch.acknowledge();
                                    }
                                },
                                2 * TICK_MILLIS,
                                TimeUnit.MILLISECONDS));
        feeds.put(node.id(), feed);
        await(feed.ready());
    }

    private void tick() {
        for (SimClient client : List.of(publisher, sender, receiver)) {
            if (!client.hasSocket() || client.isBrokerSilent()) {
                client.connect(dice.pick(cluster.nodes()));
            }
        }
        if (isPublishing) {
            String text = Integer.toString(published++);
            publisher.publish("t", text, dice.oneIn(2) ? QoS.AT_LEAST_ONCE : QoS.EXACTLY_ONCE);
            sender.publish(DirectTopics.of(receiver.id(), "direct"), text, QoS.EXACTLY_ONCE);
        }
        cluster.scheduler().afterMillis(TICK_MILLIS, this::tick);
    }
}
