package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.broker.RouteView;
import org.rmqtt.api.feed.DynamicFeed;
import org.rmqtt.api.feed.Feed;
import org.rmqtt.api.feed.FeedSettings;
import org.rmqtt.api.feed.RemovedFeed;
import org.rmqtt.api.feed.WhenFull;
import org.rmqtt.api.link.LinkQueues;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.broker.BrokerAccess;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.state.InnerIds;

/** The queues of a site link while its other side is offline. The scenarios take the part of the plug-in. */
class LinkQueueTest extends ClusterScenario {
    private static final String ID = "$link/site";
    private static final String FEED = InnerIds.feed(1, "rmqtt-link/site");
    private static final Duration WEEK = Duration.ofDays(7);

    private SimClient site;
    private SimClient sensor;

    private static FeedSettings limits(String name, int messages, Duration age, WhenFull policy, String... topics) {
        return new FeedSettings(name, Set.of(topics), Set.of(), 16, messages, 1 << 20, age, false, policy);
    }

    private static FeedSettings grant(int messages, String... topics) {
        return limits("site", messages, WEEK, WhenFull.DROP_OLDEST, topics);
    }

    private void configure(FeedSettings queue, String prefix) {
        configure(List.of(new LinkQueues.Grant(queue, prefix, false, Optional.empty())));
    }

    private void configure(List<LinkQueues.Grant> grants) {
        cluster.nodes().stream()
                .filter(node -> node.process() != null)
                .forEach(node -> runtime(node.id()).linkQueues().configure(grants, Set.of()));
        settle();
        settle();
    }

    /** The site connects to node 1 with a small limit and no session expiry, subscribes, and goes offline. */
    private void startOutage(int nodes, FeedSettings queue) {
        create(1, SimCluster.Settings.of(nodes)).start().network().setSpikes(false);
        cluster.nodes().forEach(node -> BrokerAccess.admitLinks(node.broker()));
        configure(queue, "");
        site = new SimClient(cluster, ID, false)
                .withMqtt5(16)
                .withSessionExpiry(0)
                .withMaxQueued(2);
        connect(site, 1);
        subscribe(site, "a/#", QoS.EXACTLY_ONCE);
        site.disconnect();
        connectSensor(nodes);
        settle();
    }

    private void connectSensor(long node) {
        sensor = new SimClient(cluster, "sensor", true).withMqtt5(16);
        connect(sensor, node);
    }

    private void send(String topic, int from, int to) {
        IntStream.range(from, to).forEach(i -> publish(sensor, topic, "m" + i));
    }

    private Feed.Queue queue(long asked) {
        long owner =
                await(runtime(asked).linkQueues().status("site")).orElseThrow().node();
        return await(runtime(owner).linkQueues().status("site"))
                .orElseThrow()
                .queue()
                .orElseThrow();
    }

    private List<String> filters(String clientId) {
        return await(runtime(1).subscriptions(clientId)).stream()
                .map(RouteView::text)
                .toList();
    }

    /** The machine is off for longer than any session expiry of these scenarios. */
    private void restartAfter(Duration downtime) {
        terminate(1);
        cluster.scheduler().runFor(downtime.toMillis());
        cluster.start();
        BrokerAccess.admitLinks(broker(1));
        settle();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aRaisedLimitHoldsThroughARestartOrFailover(int nodes) {
        startOutage(nodes, grant(3, "a/#"));
        send("a/x", 0, 4);
        assertThat(queue(1)).matches(queue -> queue.messages() == 3 && queue.dropped() == 1);
        configure(grant(100, "a/#"), "");
        send("a/x", 4, 7);
        if (nodes == 1) {
            restartAfter(Duration.ofDays(2));
        } else {
            cluster.node(1).kill();
            cluster.scheduler().runFor(60_000);
            settle();
        }
        assertThat(queue(nodes).messages()).isEqualTo(6);
        assertThat(connect(site, nodes)).isTrue();
        expect(site, "m1", "m2", "m3", "m4", "m5", "m6");
    }

    @Test
    void aLoweredLimitAndTheAgeApplyWithoutANewMessage() {
        startOutage(1, grant(100, "a/#"));
        send("a/x", 0, 5);
        configure(grant(2, "a/#"), "");
        assertThat(queue(1).messages()).isEqualTo(2);
        configure(limits("site", 2, Duration.ofSeconds(1), WhenFull.DROP_OLDEST, "a/#"), "");
        assertThat(queue(1)).isEqualTo(new Feed.Queue(0, 0, 0, 5));
    }

    @Test
    void aFullQueueRejectsPublishersUntilItsLimitIsRaised() {
        startOutage(1, limits("site", 2, WEEK, WhenFull.REJECT, "a/#"));
        send("a/x", 0, 3);
        configure(limits("site", 10, WEEK, WhenFull.REJECT, "a/#"), "");
        send("a/x", 3, 4);
        assertThat(sensor.acknowledged()).extracting(SimClient.Published::text).containsExactly("m0", "m1", "m3");
        connect(site, 1);
        expect(site, "m0", "m1", "m3");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aFullQueueIsTrimmedWhenItsPolicyBecomesDropOldest(int nodes) {
        startOutage(nodes, grant(100, "a/#"));
        send("a/x", 0, 5);
        configure(limits("site", 2, WEEK, WhenFull.REJECT, "a/#"), "");
        assertThat(queue(1).messages()).isEqualTo(5);

        configure(grant(2, "a/#"), "");

        assertThat(queue(1).messages()).isEqualTo(2);
        connect(site, 1);
        expect(site, "m3", "m4");
    }

    @Test
    void aGrantWithoutAPolicyFollowsThatOfTheBroker() {
        startOutage(1, grant(2, "a/#"));
        broker(1).registry().setWhenFull(WhenFull.REJECT);
        configure(List.of(new LinkQueues.Grant(grant(2, "a/#"), "", true, Optional.empty())));
        send("a/x", 0, 3);
        assertThat(sensor.acknowledged()).hasSize(2);
        connect(site, 1);
        expect(site, "m0", "m1");
    }

    @Test
    void qos0IsQueuedWhateverTheBrokerDoesForClients() {
        startOutage(1, grant(100, "a/#"));
        broker(1).registry().setStoresQos0(false);
        broker(1).registry().setMaxQueueBytes(1);
        send("a/x", 0, 2);
        sensor.publish("a/x", "m2", QoS.AT_MOST_ONCE);
        settle();
        connect(site, 1);
        expect(site, "m0", "m1", "m2");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aPurgeDeletesMessagesInFlightTooAndNothingElse(int nodes) {
        startOutage(nodes, grant(100, "a/#"));
        connect(site, 1);
        site.turnDeaf();
        send("a/x", 0, 2);
        site.close();
        settle();
        send("a/x", 2, 4);
        assertThat(await(runtime(1).linkQueues().purge("site"))).isEqualTo(4);
        assertThat(queue(1).messages()).isZero();
        send("a/x", 4, 5);
        restartAfter(Duration.ofSeconds(1));
        connect(site, 1);
        expect(site, "m4");
    }

    @Test
    void neitherACleanStartNorAnOperatorRemovesTheQueue() {
        startOutage(3, grant(100, "a/#"));
        assertThatThrownBy(() -> await(runtime(2).kick(ID))).hasMessageContaining("queue of a configured link");
        assertThat(connect(new SimClient(cluster, ID, true), 2)).isTrue();
        assertThat(filters(ID)).containsExactly("a/#");
    }

    @Test
    void editsOfTheTopicsCanBeUndone() {
        startOutage(1, grant(100, "a/#"));
        configure(grant(100, "a/x", "b"), "");
        assertThat(filters(ID)).containsExactly("a/x");
        send("a/y", 0, 1);
        send("a/x", 1, 2);
        configure(grant(100), "");
        send("a/x", 2, 3);
        restartAfter(Duration.ofDays(2));
        configure(grant(100, "p/a/#"), "p/");
        assertThat(filters(ID)).containsExactly("p/a/#", "p/a/x");
        configure(grant(100, "#"), "");
        connectSensor(1);
        send("a/y", 3, 4);
        connect(site, 1);
        expect(site, "m1", "m3");
    }

    /** The site compares this count with its own, to notice a revoked subscription. */
    @Test
    void theNoteOfAPrefixIsNotCountedAsASubscription() {
        startOutage(1, grant(100, "a/#"));
        configure(grant(100, "p/a/#"), "p/");
        assertThat(await(runtime(1).client(ID)).orElseThrow().subscriptions()).isEqualTo(1);
    }

    @Test
    void theQueueOfARemovedGrantAcceptsNothingAndEndsWithItsLastMessage() {
        startOutage(1, limits("site", 100, Duration.ofSeconds(30), WhenFull.DROP_OLDEST, "a/#"));
        send("a/x", 0, 1);
        configure(List.of());
        send("a/x", 1, 2);
        assertThat(queue(1).messages()).isEqualTo(1);
        assertThat(filters(ID)).isEmpty();
        cluster.scheduler().runFor(30_000);
        assertThat(await(runtime(1).linkQueues().status("site"))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theQueueOfARemovedGrantIsHeldUntilItIsPurgedOrReleased(boolean purges) {
        startOutage(1, grant(100, "a/#"));
        send("a/x", 0, 2);
        configure(List.of());
        assertThat(await(runtime(1).removedFeeds())).singleElement().returns("rmqtt-link/site", RemovedFeed::name);
        restartAfter(Duration.ofMinutes(1));
        configure(grant(100, "a/#"), "");
        LinkQueues queues = runtime(1).linkQueues();
        assertThat(queues.isHeld(ID)).isTrue();

        if (purges) {
            await(queues.purge("site"));
        } else {
            await(queues.release("site"));
        }
        until("it is not held", () -> !queues.isHeld(ID));
        assertThat(queue(1).messages()).isEqualTo(purges ? 0 : 2);
    }

    @Test
    void theQueueInAnotherTenantThanItsGrantsIsThatOfARemovedGrant() {
        startOutage(1, grant(100, "a/#"));
        send("a/x", 0, 1);
        configure(List.of(new LinkQueues.Grant(grant(100, "a/#"), "", false, Optional.of("acme"))));
        send("a/x", 1, 3);
        assertThat(await(runtime(1).linkQueues().status("site"))).isEmpty();
        assertThat(await(runtime(1).linkQueues().purge("site"))).isZero();

        configure(List.of(new LinkQueues.Grant(grant(100, "a/#"), "", false, Optional.of(""))));
        send("a/x", 3, 4);
        assertThat(queue(1).messages()).isEqualTo(2);
    }

    private DynamicFeed dial(String... out) {
        DynamicFeed feed = runtime(1)
                .dynamicFeed(
                        limits("rmqtt-link/site", 100, Duration.ofHours(1), WhenFull.DROP_OLDEST, out), batch -> {});
        settle();
        settle();
        return feed;
    }

    private void retire(DynamicFeed feed, String... disabled) {
        feed.close();
        runtime(1).linkQueues().configure(List.of(), Set.of(disabled));
        runtime(1).retireFeeds("rmqtt-link/");
        cluster.scheduler().runFor(10_000);
    }

    @Test
    void anEditDoesNotRetireAFeedThatTheNextEditRestarts() {
        create(1, SimCluster.Settings.of(1)).start();
        DynamicFeed feed = dial("a/x");
        feed.setFilters(Set.of("a/#"));
        settle();
        runtime(1).retireFeeds("rmqtt-link/");
        feed.close();
        cluster.scheduler().runFor(10_000);
        assertThat(filters(FEED)).containsExactly("a/x");
    }

    @Test
    void theDialingSideKeepsItsInterestUntilTheLinkIsRemoved() {
        create(1, SimCluster.Settings.of(1)).start();
        DynamicFeed feed = dial("a/x");
        feed.setFilters(Set.of("a/#", "b"));
        settle();
        assertThat(filters(FEED)).containsExactly("a/x");
        retire(feed, "site");
        assertThat(filters(FEED)).isEmpty();
        assertThatThrownBy(() -> await(runtime(1).kick(FEED))).hasMessageContaining("queue of a configured link");
        restartAfter(Duration.ofDays(2));
        feed = dial("#");
        assertThat(filters(FEED)).contains("a/#", "b");
        retire(feed);
        assertThat(await(runtime(1).owner(FEED))).isZero();
    }
}
