package org.rmqtt.link.retained;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.link.FilterSet;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.retain.RetainSettings;
import org.rmqtt.test.support.Seeds;

/** The comparison and the core's decisions together, in simulated time. */
class ConvergenceTest {
    private static final long YEAR = Duration.ofDays(365).toMillis();
    private static final List<String> FILTERS = List.of("t/#", "t/0/+", "t/+/1", "t/1/#", "t/2/2");

    private long millis = 50 * YEAR;
    private final List<ModelLink> links = new ArrayList<>();
    private final ModelSite hub = site();
    private final ModelSite plant = site();
    private final ModelLink link = link("plant", hub, plant);

    private ModelSite site() {
        return new ModelSite(() -> millis);
    }

    private ModelLink link(String name, ModelSite accepting, ModelSite dialing) {
        ModelLink made = new ModelLink(name, accepting, dialing);
        made.ends().forEach(end -> end.subscribe("t/#"));
        made.connect();
        links.add(made);
        return made;
    }

    private void turn(long turnMillis, int maxMessages) {
        millis += turnMillis;
        links.forEach(each -> each.ends().forEach(end -> end.turn(millis * 1_000_000, maxMessages)));
    }

    private void run(int seconds) {
        for (int i = 0; i < 20 * seconds; i++) {
            turn(50, 1000);
        }
    }

    @Test
    void theLastWriteWinsOnAllSitesOfAMesh() {
        for (int i = 0; i < Integer.getInteger("rmqtt.link.histories", 100); i++) {
            history(Seeds.first() + i, 2 + i % 2);
        }
    }

    private void history(long seed, int siteCount) {
        Random random = new Random(seed);
        links.clear();
        List<ModelSite> sites = new ArrayList<>();
        for (int i = 0; i < siteCount; i++) {
            ModelSite added = site();
            added.clockErrorMillis = (random.nextInt(5) - 2) * 10L * YEAR;
            sites.forEach(earlier -> link("l" + links.size(), earlier, added).hasCausality = seed % 5 != 0);
            sites.add(added);
        }
        Map<String, String> expected = new TreeMap<>();
        for (int step = 0; step < 150; step++) {
            millis++;
            if (random.nextBoolean()) {
                write(random, sites.get(random.nextInt(siteCount)), expected);
            } else {
                disturb(random, links.get(random.nextInt(links.size())));
            }
            turn(random.nextInt(700), random.nextInt(3));
        }
        for (ModelLink each : links) {
            if (!each.isConnected()) {
                each.connect();
            }
            each.ends().forEach(end -> end.subscribe("t/#"));
        }
        run(30);
        for (ModelSite each : sites) {
            assertThat(each.values()).as("seed " + seed).isEqualTo(expected);
            each.delivered.clear();
        }
        links.forEach(ModelLink::connect);
        run(5);
        assertThat(sites).as("seed " + seed).allMatch(each -> each.delivered.isEmpty());
    }

    private static void write(Random random, ModelSite writer, Map<String, String> expected) {
        String topic = "t/" + random.nextInt(3) + "/" + random.nextInt(3);
        int kind = random.nextInt(6);
        String value = kind < 2 ? "" : "v" + random.nextInt(3);
        if (kind == 0) {
            writer.removeThroughApi(topic);
        } else {
            writer.publish(topic, value);
        }
        expected.compute(topic, (key, old) -> value.isEmpty() ? null : value);
    }

    private static void disturb(Random random, ModelLink disturbed) {
        ModelLink.End end = disturbed.ends().get(random.nextInt(2));
        String filter = FILTERS.get(random.nextInt(FILTERS.size()));
        switch (random.nextInt(8)) {
            case 0 -> disturbed.cut();
            case 1, 2 -> disturbed.connect();
            case 3 -> end.unsubscribe(filter);
            case 4 -> end.subscribe(filter);
            default -> end.dropNewest();
        }
    }

    @Test
    void aReconnectWithManyUnchangedTopicsCostsUnderAHundredthOfTheirBytes() {
        link.cut();
        link.site.filters.clear();
        for (int i = 0; i < 100_000; i++) {
            plant.publish("t/sensor/" + i, "21.5");
        }
        link.site.subscribe("t/#");
        link.connect();
        run(30);
        assertThat(hub.delivered).hasSize(100_000).doesNotHaveDuplicates();
        long contentBytes = hub.delivered.stream().mapToLong(String::length).sum();

        link.bytes = 0;
        hub.delivered.clear();
        link.connect();
        run(3);
        assertThat(link.bytes).isLessThan(contentBytes / 1000);

        link.cut();
        plant.publish("t/sensor/7", "22");
        plant.removeThroughApi("t/sensor/8");
        link.site.queue.clear();
        link.bytes = 0;
        link.connect();
        run(3);
        assertThat(hub.delivered).containsExactlyInAnyOrder("t/sensor/7=22", "t/sensor/8=");
        assertThat(link.bytes).isLessThan(contentBytes / 100);
    }

    @Test
    void aValueThatTheOtherSideRefusesIsSentAFewTimesAndNeverDelivered() {
        hub.store.configure(new RetainSettings(0, 3, 0));
        link.site.filters.clear();
        plant.publish("t/large", "1234");
        link.site.subscribe("t/#");
        run(200);
        int repairs = link.repairs;
        run(1000);

        assertThat(link.repairs).isEqualTo(repairs).isLessThan(5);
        assertThat(hub.delivered).isEmpty();
    }

    @Test
    void aSideWithoutRetainedMessagesIsSentNoneAndDeletesNoneUntilItHasThemAgain() {
        hub.publish("t/hub", "1");
        run(2);
        hub.store.setAvailable(false);
        link.cut();
        plant.publish("t/plant", "2");
        link.site.queue.clear();
        link.repairs = 0;
        link.connect();
        run(100);
        assertThat(link.repairs).isZero();

        hub.store.setAvailable(true);
        run(3);
        assertThat(List.of(hub.values(), plant.values())).containsOnly(Map.of("t/hub", "1", "t/plant", "2"));
    }

    @Test
    void aTopicWithOneWriterFollowsItThroughStepsOfItsClock() {
        for (long error : List.of(10 * YEAR, -40 * YEAR, 0L)) {
            link.cut();
            plant.publish("t/door", "before " + error);
            link.site.queue.clear();
            plant.clockErrorMillis = error;
            link.connect();
            run(3);
            assertThat(hub.values()).containsEntry("t/door", "before " + error);
            plant.publish("t/door", "after " + error);
            run(1);
            assertThat(hub.values()).containsEntry("t/door", "after " + error);
        }
    }

    /** A site without a clock continues at the time of its shutdown, so the offset grows by its downtime. */
    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void aWriteWinsAgainstOneThatItsSiteHadSeenWhateverTheClocksDo(boolean isHubLater, boolean isQueued) {
        ModelSite first = isHubLater ? plant : hub;
        ModelSite later = isHubLater ? hub : plant;
        first.publish("t/setpoint", "18");
        first.publish("t/mode", "manual");
        first.publish("t/door", "open");
        first.publish("t/door", "");
        run(2);
        link.cut();
        later.publish("t/setpoint", "20");
        later.publish("t/setpoint", "21");
        later.publish("t/mode", "");
        later.publish("t/door", "closed");
        if (!isQueued) {
            link.ends().forEach(end -> end.queue.clear());
        }
        run(60);
        first.clockErrorMillis = -60_000;
        link.connect();
        run(5);
        assertThat(List.of(hub.values(), plant.values())).containsOnly(Map.of("t/setpoint", "21", "t/door", "closed"));
    }

    @Test
    void retransmittedWritesDoNotUndoALaterOneOfTheOtherSide() {
        plant.publish("t/setpoint", "17");
        millis++;
        plant.publish("t/setpoint", "18");
        List<Message> unacknowledged = List.copyOf(link.site.queue);
        run(2);
        link.cut();
        hub.publish("t/setpoint", "21");
        run(60);
        plant.clockErrorMillis = -60_000;
        link.site.queue.addAll(unacknowledged);
        link.connect();
        run(5);
        assertThat(List.of(hub.values(), plant.values())).containsOnly(Map.of("t/setpoint", "21"));
    }

    @Test
    void aValueFromBeforeTheClockSteppedBackDoesNotBlockLaterWrites() {
        plant.clockErrorMillis = YEAR;
        plant.publish("t/limit", "old");
        run(1);
        plant.clockErrorMillis = 0;
        hub.publish("t/limit", "new");
        run(3);
        assertThat(List.of(hub.values(), plant.values())).containsOnly(Map.of("t/limit", "new"));
    }

    @Test
    void aSpokeLosesItsCopyWhenAnotherSpokeReplacesTheOriginal() {
        ModelSite other = site();
        link("other", hub, other);
        hub.publish("t/x", "hub");
        run(5);
        other.publish("t/x", "other");
        run(5);

        assertThat(hub.values()).isEqualTo(Map.of("t/x", "other"));
        assertThat(plant.delivered).containsExactly("t/x=hub", "t/x=");
    }

    @Test
    void copiesOnBothSidesBecomeOneOriginal() {
        link.cut();
        for (ModelSite each : List.of(hub, plant)) {
            Origin crossed = new Origin(Origin.Kind.BRIDGE, 1, "$link/plant", null, null);
            byte[] payload = (each == hub ? "70" : "80").getBytes(UTF_8);
            each.store.accept(
                    new Message("t/x", payload, QoS.AT_LEAST_ONCE, true, MessageProperties.NONE, crossed, millis++, 9));
        }
        run(5);
        link.connect();
        run(10);

        assertThat(hub.values()).hasSize(1).isEqualTo(plant.values());
        assertThat(List.of(hub, plant))
                .filteredOn(each -> each.get("t/x").orElseThrow().link().isEmpty())
                .hasSize(1);
    }

    @Test
    void aCopyExpiresWithItsOriginal() {
        link.site.filters.clear();
        plant.publish("t/x", "1", MessageProperties.NONE.withExpiry(100));
        run(40);
        link.site.subscribe("t/#");
        run(59);
        assertThat(hub.values()).containsKey("t/x");
        millis += 1000;
        link.connect();
        run(3);

        assertThat(hub.values()).isEmpty();
        assertThat(hub.delivered).containsExactly("t/x=1");
    }

    @Test
    void topicsOutsideTheGrantOrTheAccessRulesLeaveNoTraceOnTheWire() {
        link.hub.out = new FilterSet(Set.of("t/open/#"));
        link.hub.readable = topic -> !topic.equals("t/open/denied");
        link.connect();
        run(5);
        long bytesWithout = link.bytes;

        link.cut();
        hub.publish("t/payroll", "1");
        hub.publish("t/open/denied", "1");
        link.hub.queue.clear();
        link.bytes = 0;
        link.connect();
        run(5);
        assertThat(link.bytes).isEqualTo(bytesWithout);
    }

    @Test
    void aQueryRevealsOnlyTheCopiesOfItsOwnLink() {
        ModelSite other = site();
        link("other", hub, other);
        hub.publish("t/hub", "1");
        other.publish("t/other", "1");
        plant.publish("t/plant", "1");
        run(1);

        List<Frame> answers = new ArrayList<>();
        Side side = new Side("$link/plant", link.hub.in, link.hub.out, topic -> topic, topic -> topic);
        List<String> all = List.of("#", "a/#/invalid");
        new Responder(new Frame.Query(1, all, all, 1, BitSet.valueOf(new byte[] {1})), answers::add).answer(hub, side);
        assertThat(answers)
                .flatMap(answer -> ((Frame.Entries) answer).hashes().keySet())
                .containsExactly("t/plant");
    }
}
