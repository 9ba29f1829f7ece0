package org.rmqtt.link;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;

class SubscriberWaitsTest {
    private long now;
    private final LocalFilters local = new LocalFilters();
    private final Interest interest = local.watch("$link/a", List.of("#"), () -> {});
    private final SubscriberWaits waits = new SubscriberWaits(() -> now, () -> {});
    private AbsentFilters filters;

    private void start(List<String> last, List<String> present) {
        filters = new AbsentFilters(local, last, () -> now);
        filters.setRelevant(filter -> !filter.startsWith("local"));
        waits.configure(Map.of("a", Duration.ofSeconds(30), "impatient", Duration.ZERO));
        // the time of the recovery does not count
        elapse(100);
        local.reset(present);
        filters.reset(present);
        waits.connected("a");
        elapse(0);
    }

    private void elapse(long seconds) {
        now += Duration.ofSeconds(seconds).toNanos() + 1;
        waits.update(filters);
        local.update(now, 100);
    }

    private boolean waits(String clientId, String topic) {
        Origin origin = new Origin(Origin.Kind.BRIDGE, 1, clientId, null, null);
        return waits.awaitsSubscriber(
                new Message(topic, new byte[0], QoS.AT_LEAST_ONCE, false, MessageProperties.NONE, origin, 0));
    }

    private boolean waits(String topic) {
        return waits("$link/a", topic);
    }

    @Test
    void theLastFiltersAreAwaitedAndAnnouncedUntilTheyAreBackOrLingerHasPassed() {
        start(List.of("back/#", "gone", "persistent", "local"), List.of("persistent"));
        elapse(20);
        assertThat(interest.filters().filters()).contains("back/#", "gone");
        assertThat(List.of("back/1", "gone", "persistent", "local", "other"))
                .filteredOn(this::waits)
                .containsExactly("back/1", "gone");
        assertThat(waits("$tenant/t/$link/a", "gone")).isTrue();
        assertThat(waits("$link/impatient", "gone")).isFalse();

        filters.added("back/#");
        elapse(0);
        assertThat(waits("back/1")).isFalse();
        elapse(10);
        assertThat(waits("gone")).isFalse();
        assertThat(filters.toPersist()).containsExactlyInAnyOrder("back/#", "persistent");
        elapse(11);
        assertThat(interest.filters().filters()).doesNotContain("gone");
    }

    @Test
    void anOrdinaryUnsubscribeDelaysNothing() {
        start(List.of(), List.of("t", "u"));
        filters.removed("t");
        elapse(1);
        assertThat(waits("t")).isFalse();

        elapse(10);
        waits.connected("a");
        elapse(0);
        assertThat(waits("t")).isFalse();
    }

    @Test
    void aSubscriberThatIsOfflineJustWhenTheLinkReturnsIsAwaited() {
        start(List.of(), List.of("t"));
        elapse(60);
        filters.removed("t");
        now++;
        waits.connected("a");
        assertThat(waits("t")).as("before the next update").isTrue();
        elapse(9);
        assertThat(waits("t")).isTrue();
        elapse(1);
        assertThat(waits("t")).isFalse();
    }

    @Test
    void theSubscribersOfALostNodeAreAwaited() {
        start(List.of(), List.of("before", "after", "later"));
        elapse(60);
        filters.removed("before");
        elapse(0);
        filters.nodeLost();
        filters.removed("after");
        elapse(5);
        filters.removed("later");
        elapse(5);
        assertThat(List.of("before", "after", "later")).filteredOn(this::waits).containsExactly("before", "after");
        elapse(20);
        assertThat(waits("after")).isFalse();
    }

    @Test
    void aLongShutdownForgetsNoFilter() {
        start(List.of(), List.of("t"));
        filters.nodeStopping();
        filters.removed("t");
        elapse(100);
        assertThat(filters.toPersist()).containsExactly("t");
    }
}
