package org.rmqtt.core.retain;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.store.RetainStore;
import org.rmqtt.core.limits.memory.MemoryBudget;
import org.rmqtt.core.loop.SystemEnvironment;
import org.rmqtt.core.retain.RetainedReplica.Copy;
import org.rmqtt.core.retain.RetainedReplica.Merged;
import org.rmqtt.topic.tree.TopicTrees;

/** Retained messages of several nodes, exchanged by hand. */
class RetainedCopiesTest {
    private static final long LONG_AGO = System.currentTimeMillis() - RetainedMessages.REMEMBERED_MILLIS - 1000;

    private static RetainedMessages node(long id, int max) {
        RetainedMessages node = new RetainedMessages(
                SystemEnvironment.INSTANCE, new MemoryBudget(SystemEnvironment.INSTANCE, 1 << 30), new TopicTrees());
        node.configure(new RetainSettings(max, 1 << 20, 0));
        node.replica().replicate(id);
        return node;
    }

    private static Message message(String topic, String text) {
        return message(topic, text, System.currentTimeMillis());
    }

    private static Message old(String topic, String text) {
        return message(topic, text, LONG_AGO);
    }

    private static Message message(String topic, String text, long createdMillis) {
        return new Message(
                topic,
                text.getBytes(),
                QoS.AT_LEAST_ONCE,
                true,
                MessageProperties.NONE,
                new Origin(Origin.Kind.CUSTOM, 1, "c", null, null),
                createdMillis);
    }

    private static List<Merged> copy(RetainedMessages from, RetainedMessages to) {
        return RetainedContent.copies(from).stream()
                .map(copy -> to.replica().merge(copy, false))
                .toList();
    }

    private static List<String> topics(RetainedMessages node) {
        return RetainedContent.select(node, "#", 0).stream()
                .map(Message::topic)
                .sorted()
                .toList();
    }

    @Test
    void aMergeKeepsTheLimitAndNodesAreLevelAllTheSame() {
        RetainedMessages large = node(1, 0);
        RetainedMessages small = node(2, 1);
        large.accept(message("a", "1"));
        assertThat(copy(large, small)).containsExactly(Merged.TAKEN);
        large.accept(message("b", "1"));
        assertThat(copy(large, small)).containsExactlyInAnyOrder(Merged.KNOWN, Merged.REFUSED);
        assertThat(topics(small)).containsExactly("a");
        assertThat(small.count()).isEqualTo(1);
        assertThat(small.replica().digest()).isEqualTo(large.replica().digest());
        large.accept(message("a", "2"));
        assertThat(copy(large, small)).as("a known topic is replaced").contains(Merged.TAKEN);
        assertThat(small.count()).isEqualTo(1);
    }

    @Test
    void whatThereWasNoRoomForIsNotToldAsRemoved() {
        RetainedMessages large = node(1, 0);
        RetainedMessages small = node(2, 1);
        large.accept(message("a", "1"));
        large.accept(message("b", "1"));
        copy(large, small);
        assertThat(RetainedContent.copies(small))
                .extracting(Copy::message)
                .hasSize(1)
                .doesNotContainNull();
        RetainedMessages third = node(3, 0);
        copy(small, third);
        copy(large, third);
        assertThat(topics(third)).containsExactly("a", "b");
    }

    @Test
    void nodesAreLevelWhenTheLifetimeOfWhatThereWasNoRoomForIsOver() {
        RetainedMessages large = node(1, 0);
        RetainedMessages small = node(2, 1);
        large.accept(message("a", "1"));
        copy(large, small);
        Message brief = message("b", "1");
        large.accept(brief.withProperties(brief.properties().withExpiry(10)));
        copy(large, small);
        for (RetainedMessages node : List.of(large, small)) {
            node.sweep(System.currentTimeMillis() + 60_000);
        }
        assertThat(topics(large)).containsExactly("a");
        assertThat(small.replica().digest()).isEqualTo(large.replica().digest());
    }

    @Test
    void aRaisedLimitShowsWhatIsMissing() {
        RetainedMessages large = node(1, 0);
        RetainedMessages small = node(2, 1);
        large.accept(message("a", "1"));
        large.accept(message("b", "1"));
        copy(large, small);
        small.configure(RetainSettings.DEFAULT);
        assertThat(small.replica().digest()).isNotEqualTo(large.replica().digest());
        copy(large, small);
        assertThat(topics(small)).containsExactly("a", "b");
        assertThat(small.replica().digest()).isEqualTo(large.replica().digest());
    }

    @Test
    void whatWasRemovedAndForgottenElsewhereDoesNotComeBack() {
        RetainedMessages away = node(1, 0);
        RetainedMessages other = node(2, 0);
        away.accept(message("removed", "1"));
        away.accept(message("kept", "1"));
        copy(away, other);
        long left = System.currentTimeMillis() + 1;
        other.accept(message("removed", ""));
        other.sweep(System.currentTimeMillis() + RetainedMessages.REMEMBERED_MILLIS + 10_000);
        adoptWatermarks(other, away, 1);
        away.replica().doubtBefore(left);
        copy(away, other);
        copy(other, away);
        assertThat(discardDeleted(away, other)).isOne();
        assertThat(topics(away)).containsExactly("kept");
        assertThat(topics(other)).containsExactly("kept");
        assertThat(away.replica().digest()).isEqualTo(other.replica().digest());
    }

    @Test
    void whatWasRetainedMeanwhileIsNotDiscarded() {
        RetainedMessages away = node(1, 0);
        away.accept(message("before", "1"));
        long left = System.currentTimeMillis();
        away.replica()
                .merge(
                        new Copy("meanwhile", message("meanwhile", "1"), RetainedVersions.timeOf(left + 5000), 1),
                        false);
        away.replica().doubtBefore(left + 1000);
        assertThat(away.replica().topics()).containsExactly("meanwhile");
    }

    /** A store as a process finds it at its start. */
    private static final class Kept implements RetainStore {
        private final Map<String, Message> messages = new TreeMap<>();

        Kept(Message... kept) {
            List.of(kept).forEach(this::store);
        }

        @Override
        public void load(Consumer<Message> sink) {
            List.copyOf(messages.values()).forEach(sink);
        }

        @Override
        public void store(Message message) {
            messages.put(message.topic(), message);
        }

        @Override
        public void remove(String topic) {
            messages.remove(topic);
        }
    }

    private static RetainedMessages node(long id, Kept store) {
        RetainedMessages node = node(id, 0);
        node.mirror().use(store, failure -> {
            throw new AssertionError(failure);
        });
        return node;
    }

    @Test
    void whatAStoreBringsFromLongAgoIsToldToNobodyUntilItIsTrusted() {
        RetainedMessages node = node(1, new Kept(old("old", "1"), message("new", "1")));
        assertThat(topics(node)).containsExactly("new", "old");
        assertThat(RetainedContent.copies(node)).extracting(Copy::topic).containsExactly("new");
        node.replica().trustStore();
        assertThat(RetainedContent.copies(node)).extracting(Copy::topic).containsExactlyInAnyOrder("new", "old");
    }

    @Test
    void whatOthersHaveRemovedLongAgoDoesNotComeBackOutOfAStore() {
        Kept store = new Kept(old("removed", "1"), old("kept", "1"), old("changed", "1"), message("new", "1"));
        RetainedMessages other = node(2, 0);
        other.replica().merge(new Copy("kept", old("kept", "1"), RetainedVersions.timeOf(LONG_AGO), 2), false);
        other.accept(message("changed", "2"));
        RetainedMessages back = node(1, store);
        copy(other, back);
        copy(back, other);
        assertThat(back.replica().digest()).isEqualTo(other.replica().digest());
        adoptWatermarks(other, node(1, new Kept(message("new", "1"))), 1);
        assertThat(discardDeleted(back, other)).isEqualTo(1);
        assertThat(topics(back)).containsExactly("changed", "kept", "new").isEqualTo(topics(other));
        assertThat(store.messages).containsOnlyKeys("changed", "kept", "new");
        assertThat(back.count()).isEqualTo(3);
        assertThat(new String(store.messages.get("changed").payload())).isEqualTo("2");
    }

    @Test
    void aStoreThatKnowsMoreThanAnotherNodeHasTheLastWord() {
        RetainedMessages other = node(2, 0);
        other.replica().merge(new Copy("t", old("t", "older"), RetainedVersions.timeOf(LONG_AGO - 5000), 2), false);
        RetainedMessages back = node(1, new Kept(old("t", "newer")));
        copy(other, back);
        copy(back, other);
        assertThat(back.replica().summary(1).holdsBack()).isFalse();
        assertThat(new String(RetainedContent.select(other, "t", 0).get(0).payload()))
                .isEqualTo("newer");
    }

    @Test
    void oldMessagesFromAJoiningNodeAreNotDeletedByANodeThatHasYetToReceiveThem() {
        RetainedMessages first = node(1, 0);
        RetainedMessages lagging = node(2, 0);
        first.accept(message("new", "1"));
        copy(first, lagging);
        adoptWatermarks(lagging, first, 1);
        RetainedMessages joining = node(3, new Kept(old("old", "1")));
        joining.replica().trustStore();
        copy(joining, first);
        adoptWatermarks(first, joining, 3);

        first.replica().doubtBefore(LONG_AGO + 1000);

        assertThat(discardDeleted(first, lagging)).isZero();
    }

    private static void adoptWatermarks(RetainedMessages to, RetainedMessages from, long store) {
        to.replica()
                .caughtUp(
                        from.replica().summary(store).watermarks(),
                        to.replica().summary(0).generation());
    }

    private static int discardDeleted(RetainedMessages first, RetainedMessages second) {
        return first.replica()
                .discardDeleted(second.replica().summary(2).watermarks(), watermark -> watermark.getStore() == 1);
    }
}
