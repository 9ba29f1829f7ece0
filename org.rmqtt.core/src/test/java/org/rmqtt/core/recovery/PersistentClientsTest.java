package org.rmqtt.core.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.api.journal.JournalRecord;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.SubscriptionOptions;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.api.packet.Will;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.env.SeededEnvironment;
import org.rmqtt.core.journal.Passage;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.Command;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.CommandReply;
import org.rmqtt.state.Obligation;
import org.rmqtt.state.StateObserver;
import org.rmqtt.wire.KeptClientProto;
import org.rmqtt.wire.KeptProto;

/** What a node alone knows of its clients after a crash is what it knew at the last write. */
class PersistentClientsTest {
    private static final long FOREVER = BrokerState.NEVER_EXPIRES;

    /** A node that has nothing but its state. */
    private static final class Node implements StandaloneState {
        final long[] now;
        final PersistentClients kept;
        final JournalBinding binding;
        BrokerState state;
        NodeRef self;
        boolean inCluster;

        Node(long[] now, long process) {
            this.now = now;
            Environment env = new SeededEnvironment(process, () -> now[0]);
            kept = new PersistentClients(env, this);
            binding = new JournalBinding(env, List.of(kept), new Passage());
            replace((empty, ref, isHere) -> {});
        }

        private void replace(Filler filler) {
            state = new BrokerState(new StateObserver() {});
            self = ((CommandReply.Up) state.apply(1, new Command.NodeUp(1, 1, 1, 1, now[0]))).node();
            filler.fill(state, self, client -> false);
            kept.follow(state);
            state.observe(kept);
        }

        CommandReply apply(Command command) {
            return state.apply(state.appliedIndex() + 1, command);
        }

        CommandReply claim(String client, boolean clean, long expirySeconds, Will will) {
            return apply(
                    new Command.Claim(self, client, state.appliedIndex() + 1, clean, expirySeconds, will, 10, now[0]));
        }

        long epoch(String client) {
            ClientRecord known = state.client(client);
            return known == null ? -1 : known.epoch();
        }

        CommandReply subscribe(String client, long number, String filter, int id) {
            SubscriptionOptions options = new SubscriptionOptions(QoS.AT_LEAST_ONCE, true, false, 2, id);
            return apply(new Command.Subscribe(
                    self,
                    client,
                    epoch(client),
                    number,
                    List.of(new Command.Filter(TopicFilter.parse(filter).orElseThrow(), options)),
                    false));
        }

        CommandReply leave(String client, long expirySeconds, boolean sendWill) {
            return apply(new Command.Disconnected(self, client, epoch(client), expirySeconds, sendWill, now[0]));
        }

        @Override
        public void with(Consumer<BrokerState> action) {
            action.accept(inCluster ? null : state);
        }

        @Override
        public void refill(Filler filler) {
            if (!inCluster) {
                replace(filler);
            }
        }

        @Override
        public void settle() {
            // nothing is published here
        }
    }

    private static Will will(String payload, long delaySeconds) {
        return new Will("gone", payload.getBytes(), QoS.AT_LEAST_ONCE, true, delaySeconds, MessageProperties.NONE);
    }

    private final long[] now = {1_000_000_000L};

    private long processes;

    private Node restart(MemoryJournal journal) throws IOException {
        Node node = new Node(now, ++processes);
        node.binding.use(journal);
        return node;
    }

    // ---- what a restart brings back

    /** What a state says of clients that are not connected, and of wills. */
    private static TreeSet<String> told(BrokerState state) {
        TreeSet<String> lines = new TreeSet<>();
        for (ClientRecord client : state.clients()) {
            lines.add(line(client, client.timeMillis()));
        }
        for (Obligation each : state.obligations()) {
            if (each.isWill()) {
                boolean pending = each.equals(state.pendingWill(each.clientId()));
                lines.add(line(each.clientId(), each.will(), pending ? each.dueMillis() : 0));
            }
        }
        return lines;
    }

    private static String line(ClientRecord client, long sinceMillis) {
        List<String> filters = client.subscriptions().stream()
                .map(each -> each.text() + each.options())
                .sorted()
                .toList();
        return client.clientId() + " since " + sinceMillis + " for " + client.expirySeconds() + " queue "
                + client.maxQueue() + " " + filters;
    }

    private static String line(String client, Will will, long dueMillis) {
        return client + " owes " + new String(will.payload()) + " at " + dueMillis;
    }

    /** What a restart at a time is to make of a state, when the node was alive until another. */
    private static TreeSet<String> expected(BrokerState state, long alive, long now) {
        TreeSet<String> lines = new TreeSet<>();
        for (ClientRecord client : state.clients()) {
            long left = client.isOnline() ? Math.max(alive, client.timeMillis()) : client.timeMillis();
            if (goesOn(client, left, now)) {
                lines.add(line(client, left));
            }
            Will will = client.will();
            if (will != null) {
                long delay = Math.min(will.delaySeconds(), client.expirySeconds());
                long due = left + delay * 1000;
                boolean waits = delay > 0 && now < due && goesOn(client, left, now);
                lines.add(line(client.clientId(), will, waits ? due : 0));
            }
        }
        for (Obligation each : state.obligations()) {
            if (each.isWill()) {
                ClientRecord client = state.client(each.clientId());
                boolean waits = each.equals(state.pendingWill(each.clientId()))
                        && now < each.dueMillis()
                        && goesOn(client, client.timeMillis(), now);
                lines.add(line(each.clientId(), each.will(), waits ? each.dueMillis() : 0));
            }
        }
        return lines;
    }

    private static boolean goesOn(ClientRecord client, long left, long now) {
        return client.expirySeconds() > 0
                && (client.expirySeconds() == FOREVER || now < left + client.expirySeconds() * 1000);
    }

    @Test
    void aSessionIsBackWithItsSubscriptionsAndSinceItsClientLeft() throws IOException {
        MemoryJournal journal = new MemoryJournal();
        Node before = restart(journal);
        before.claim("a", true, 60, null);
        before.subscribe("a", 1, "x/+", 7);
        before.subscribe("a", 2, "$share/g/y", 0);
        long session = before.kept.sessionOf("a", before.epoch("a"));
        now[0] += 10_000;
        before.leave("a", 60, false);
        journal.write();
        now[0] += 30_000;

        Node after = restart(journal.crash());

        assertEquals(expected(before.state, 0, now[0]), told(after.state));
        ClientRecord client = after.state.client("a");
        assertEquals(now[0] - 30_000, client.timeMillis());
        assertEquals(
                new SubscriptionOptions(QoS.AT_LEAST_ONCE, true, false, 2, 7),
                client.subscription("x/+").options());
        assertTrue(session > 0);
        assertEquals(session, after.kept.sessionOf("a", client.epoch()), "the number is the same after a restart");
    }

    @Test
    void theLiftedQueueLimitOfAnEarlierReleaseIsPersistedForARollback() throws IOException {
        KeptProto earlier = KeptProto.newBuilder()
                .setClient(KeptClientProto.newBuilder()
                        .setClientId("a")
                        .setSinceMillis(now[0])
                        .setExpirySeconds(60)
                        .setMaxQueue(1000))
                .build();
        MemoryJournal old = new MemoryJournal();
        restart(old);
        long session = old.append(earlier::toByteArray);
        old.write();

        MemoryJournal journal = old.crash();
        restart(journal);
        journal.write();

        assertEquals(
                List.of(earlier.getClient().toBuilder()
                        .setSession(session)
                        .setMaxQueue(Integer.MAX_VALUE)
                        .build()),
                journal.kept().values().stream()
                        .map(MemoryJournal::parse)
                        .filter(KeptProto::hasClient)
                        .map(KeptProto::getClient)
                        .toList());
    }

    @Test
    void aResumedSessionIsPersistedBeforeItsConnAck() throws IOException {
        Node node = restart(new MemoryJournal());
        node.claim("a", false, 100, null);
        assertNull(node.kept.awaited(), "a new session has nothing to lose");
        node.leave("a", 100, false);
        assertNull(node.kept.awaited());

        node.claim("a", false, 100, null);

        assertNotNull(node.kept.awaited());
    }

    @Test
    void aClientThatWasConnectedAtTheCrashHasLeftWhenTheNodeWasLastAlive() throws IOException {
        MemoryJournal journal = new MemoryJournal();
        Node before = restart(journal);
        before.claim("waits", true, 100, will("waits", 50));
        before.claim("at once", true, 100, will("at once", 0));
        before.claim("clean", true, 0, will("clean", 50));
        before.claim("gone", true, 15, will("gone", 50));
        now[0] += 10_000;
        before.kept.alive(now[0]);
        journal.write();
        now[0] += 20_000;

        Node after = restart(journal.crash());

        assertEquals(
                new TreeSet<>(List.of(
                        "at once owes at once at 0",
                        "at once since " + (now[0] - 20_000) + " for 100 queue 10 []",
                        "clean owes clean at 0",
                        "gone owes gone at 0",
                        "waits owes waits at " + (now[0] + 30_000),
                        "waits since " + (now[0] - 20_000) + " for 100 queue 10 []")),
                told(after.state));
    }

    @Test
    void aCleanStartGetsAnotherNumberThanTheSessionBefore() throws IOException {
        Node node = restart(new MemoryJournal());
        node.claim("a", false, FOREVER, null);
        long epoch = node.epoch("a");
        long first = node.kept.sessionOf("a", epoch);
        node.claim("a", false, FOREVER, null);
        assertEquals(first, node.kept.sessionOf("a", node.epoch("a")));
        node.claim("a", true, FOREVER, null);
        assertEquals(0, node.kept.sessionOf("a", epoch), "the session object of before is not kept any more");
        assertNotEquals(first, node.kept.sessionOf("a", node.epoch("a")));
        node.claim("b", true, 0, will("b", 0));
        assertEquals(0, node.kept.sessionOf("b", node.epoch("b")));
    }

    @Test
    void cleanSessionsWithoutAWillLeaveNoRecord() throws IOException {
        MemoryJournal journal = new MemoryJournal();
        Node node = restart(journal);
        long before = journal.append(() -> new byte[0]);
        node.claim("a", true, 0, null);
        node.subscribe("a", 1, "x", 0);
        node.leave("a", 0, false);
        assertEquals(before + 1, journal.append(() -> new byte[0]));
    }

    @Test
    void aClusterHasItAllAndTheJournalNothing() throws IOException {
        MemoryJournal journal = new MemoryJournal();
        Node node = restart(journal);
        node.claim("a", false, FOREVER, will("a", 0));
        node.subscribe("a", 1, "x", 0);
        node.leave("a", FOREVER, true);
        journal.write();
        MemoryJournal kept = journal.crash();
        node.inCluster = true;
        node.kept.leave();
        journal.write();
        assertEquals(0, journal.kept().size());
        assertEquals(0, node.kept.sessionOf("a", node.epoch("a")));

        Node member = new Node(now, ++processes);
        member.inCluster = true;
        member.binding.use(kept);
        kept.write();
        assertEquals(0, kept.kept().size(), "what an earlier process left is of no use in a cluster");

        node.inCluster = false;
        node.kept.follow(node.state);
        journal.write();
        assertEquals(expected(node.state, 0, now[0]), told(restart(journal.crash()).state));
    }

    @Test
    void aJournalThatComesBackGetsTheChangesOfItsAbsence() throws IOException {
        MemoryJournal journal = new MemoryJournal(Runnable::run);
        Node node = restart(journal);
        node.claim("a", false, FOREVER, null);
        node.claim("b", false, FOREVER, null);
        node.binding.leave(journal);
        journal.write();
        node.leave("a", 0, false);
        node.subscribe("b", 1, "x", 0);
        MemoryJournal again = journal.crash();
        node.binding.use(again);
        again.write();
        assertEquals(expected(node.state, 0, now[0]), told(restart(again.crash()).state));
    }

    // ---- random histories

    /** Writes in the middle of what belongs together, too. */
    private static final class TornJournal implements Journal {
        final MemoryJournal disk = new MemoryJournal();
        private final Random random;

        TornJournal(Random random) {
            this.random = random;
        }

        private void maybeWrite() {
            if (random.nextInt(4) == 0) {
                disk.writeUntold();
            }
        }

        @Override
        public void recover(Visitor visitor) {
            disk.recover(visitor);
        }

        @Override
        public long append(JournalRecord record) {
            long number = disk.append(record);
            maybeWrite();
            return number;
        }

        @Override
        public void drop(long number) {
            disk.drop(number);
            maybeWrite();
        }

        @Override
        public void whenKept(Runnable action) {
            disk.whenKept(action);
        }

        @Override
        public void read(long[] numbers, Visitor visitor, Runnable done) {
            disk.read(numbers, visitor, done);
        }

        @Override
        public boolean hasRoom() {
            return true;
        }

        @Override
        public void clear() {
            disk.clear();
        }
    }

    private int payloads;
    private long alive;

    private void step(Node node, Random random) {
        String client = "c" + random.nextInt(4);
        long[] expiries = {0, 5, 30, FOREVER};
        long expiry = expiries[random.nextInt(4)];
        switch (random.nextInt(9)) {
            case 0, 1, 2 -> {
                Will will = random.nextBoolean() ? null : will("w" + payloads++, random.nextInt(3) * 10L);
                node.claim(client, random.nextInt(3) == 0, expiry, will);
            }
            case 3, 4 -> node.subscribe(client, node.state.appliedIndex(), "f" + random.nextInt(4), random.nextInt(3));
            case 5 ->
                node.apply(new Command.Unsubscribe(
                        node.self,
                        client,
                        node.epoch(client),
                        node.state.appliedIndex(),
                        List.of("f" + random.nextInt(4))));
            case 6 -> {
                ClientRecord known = node.state.client(client);
                boolean mayChange = known != null && known.expirySeconds() > 0;
                node.leave(client, mayChange ? expiry : 0, random.nextBoolean());
            }
            case 7 -> {
                if (random.nextBoolean()) {
                    node.apply(new Command.Expired(node.self, client, node.epoch(client), now[0]));
                } else {
                    node.apply(new Command.Terminated(node.self, client, node.epoch(client), now[0]));
                }
            }
            default -> {
                List<Obligation> owed = new ArrayList<>(node.state.obligations());
                if (owed.isEmpty()) {
                    alive = now[0];
                    node.kept.alive(alive);
                } else {
                    node.apply(new Command.Done(
                            node.self, owed.get(random.nextInt(owed.size())).id()));
                }
            }
        }
    }

    @Test
    void aCrashAtAnyWriteLeavesTheStateBeforeOrAfterTheCommandOfThatMoment() throws IOException {
        for (long seed = 0; seed < 300; seed++) {
            Random random = new Random(seed);
            TornJournal journal = new TornJournal(random);
            Node node = new Node(now, ++processes);
            node.binding.use(journal);
            // after a while everything is kept, then comes one more command, and a crash in it
            for (int i = 0; i < 40; i++) {
                now[0] += random.nextInt(2000);
                step(node, random);
            }
            alive = now[0];
            node.kept.alive(alive);
            journal.disk.write();
            TreeSet<String> before = expected(node.state, alive, now[0]);
            step(node, random);
            TreeSet<String> after = expected(node.state, alive, now[0]);
            MemoryJournal crashed = journal.disk.crash();

            TreeSet<String> found = told(restart(crashed).state);

            String story = "seed " + seed + "\nbefore " + before + "\nafter " + after + "\nfound " + found;
            TreeSet<String> unexpected = new TreeSet<>(found);
            unexpected.removeAll(before);
            unexpected.removeAll(after);
            assertTrue(unexpected.isEmpty(), () -> "neither before nor after: " + story);
            TreeSet<String> lost = new TreeSet<>(before);
            lost.retainAll(after);
            lost.removeAll(found);
            assertTrue(lost.isEmpty(), () -> "lost: " + story);

            journal.disk.write();
            assertEquals(after, told(restart(journal.disk.crash()).state), () -> story);
        }
    }

    @Test
    void aRestartAfterARestartFindsTheSame() throws IOException {
        for (long seed = 0; seed < 100; seed++) {
            Random random = new Random(seed);
            MemoryJournal journal = new MemoryJournal();
            Node node = restart(journal);
            for (int i = 0; i < 60; i++) {
                now[0] += random.nextInt(2000);
                step(node, random);
            }
            journal.write();
            MemoryJournal second = journal.crash();
            TreeSet<String> found = told(restart(second).state);
            // some of what the second process has changed is written, some is not
            MemoryJournal third = second.crash();
            second.write();
            assertEquals(found, told(restart(third).state), "seed " + seed + ", nothing written");
            assertEquals(found, told(restart(second.crash()).state), "seed " + seed + ", all written");
        }
    }
}
