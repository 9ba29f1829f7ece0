package org.rmqtt.itest.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.itest.rehearsal.FillClients.QUOTA_EXCEEDED;
import static org.rmqtt.itest.rehearsal.FillClients.connect;
import static org.rmqtt.itest.rehearsal.FillClients.persistent;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.itest.fixture.Props;

/** One kind of data with which {@link FillSteps} fills a deployment. */
interface Fill {

    /** Adds data until it is refused, and describes how much was accepted. */
    String fill(Site site) throws Exception;

    /** What was accepted is still there, and its clients are served. */
    void verify(Site site) throws Exception;

    void empty(Site site) throws Exception;

    /** One more item is accepted, and leaves nothing behind. */
    void checkAccepted(Site site) throws Exception;

    /** Whether a full deployment pauses all QoS 1 and 2 publishers, as with a full disk. */
    default boolean pausesPublishers() {
        return false;
    }

    /** Offline sessions with some subscriptions each. */
    final class Sessions implements Fill {

        private final int subscriptions;
        private final Queue<Integer> created = new ConcurrentLinkedQueue<>();

        Sessions(int subscriptions) {
            this.subscriptions = subscriptions;
        }

        private String[] filters(int session) {
            return IntStream.range(0, subscriptions)
                    .mapToObj(i -> "site/" + session + "/device/" + i + "/cmd/set")
                    .toArray(String[]::new);
        }

        @Override
        public String fill(Site site) throws Exception {
            AtomicLong granted = new AtomicLong();
            // the first one is complete, whatever follows
            assertThat(add(site, 0, granted)).isTrue();
            FillClients.untilRefused(1, session -> add(site, session, granted));
            FillClients.awaitAlarm(site);
            return created.size() + " sessions with " + granted + " subscriptions";
        }

        private boolean add(Site site, int session, AtomicLong granted) throws Exception {
            try (Peer client = FillClients.dial(site, session, persistent(session))) {
                if (!FillClients.isAccepted(client)) {
                    return false;
                }
                created.add(session);
                int[] codes = subscriptions == 0 ? new int[0] : client.subscribe(Props.none(), 1, filters(session));
                assertThat(IntStream.of(codes)).isSubsetOf(1, QUOTA_EXCEEDED);
                granted.addAndGet(IntStream.of(codes).filter(code -> code == 1).count());
                client.disconnect();
                return IntStream.of(codes).allMatch(code -> code == 1);
            }
        }

        @Override
        public void verify(Site site) throws Exception {
            for (int session : created.stream().filter(each -> each % 97 == 0).toList()) {
                try (Peer client = FillClients.resume(site, session)) {
                    if (session == 0 && subscriptions > 0) {
                        assertThat(client.subscribe(Props.none(), 1, filters(0)))
                                .containsOnly(1);
                        client.publish(filters(0)[0], 1, "command");
                        assertThat(client.take().text()).isEqualTo("command");
                    }
                    client.disconnect();
                }
            }
        }

        @Override
        public void empty(Site site) throws Exception {
            site.nodes
                    .get(0)
                    .call("DELETE", "/clients?clientid=$tenant/globex/" + FillClients.id(created.remove()), null);
            FillClients.delete(site, List.copyOf(created));
        }

        @Override
        public void checkAccepted(Site site) throws Exception {
            assertThat(add(site, 0, new AtomicLong())).isTrue();
            FillClients.delete(site, List.of(0));
        }
    }

    /** Connected clients with large wills, which are delayed and so outlast a crash. */
    final class Wills implements Fill {

        private static final String WILL = "w".repeat(60_000);

        private final Queue<Peer> connected = new ConcurrentLinkedQueue<>();
        private final Queue<Integer> created = new ConcurrentLinkedQueue<>();

        @Override
        public String fill(Site site) throws Exception {
            try (Peer reader = connect(site, -1, persistent(-1))) {
                assertThat(reader.subscribe("will", 1)).isEqualTo(1);
                reader.disconnect();
            }
            FillClients.untilRefused(0, session -> add(site, session));
            return created.size() + " wills";
        }

        private boolean add(Site site, int session) throws Exception {
            Props delay = Props.none().number(Props.WILL_DELAY, FillClients.EXPIRY_SECONDS);
            Peer client = FillClients.dial(site, session, persistent(session).will("will", WILL, 1, false, delay));
            connected.add(client);
            return FillClients.isAccepted(client) && created.add(session);
        }

        /** Deleting a session publishes its will. */
        @Override
        public void verify(Site site) throws Exception {
            int session = created.remove();
            try (Peer reader = FillClients.resume(site, -1)) {
                FillClients.delete(site, List.of(session));
                assertThat(reader.take().text().equals(WILL)).as("the will").isTrue();
                reader.disconnect();
            }
        }

        @Override
        public void empty(Site site) throws Exception {
            FillClients.delete(site, List.of(-1));
            FillClients.delete(site, List.copyOf(created));
            created.clear();
            for (Peer client = connected.poll(); client != null; client = connected.poll()) {
                client.close();
            }
        }

        @Override
        public void checkAccepted(Site site) throws Exception {
            assertThat(add(site, 0)).isTrue();
            empty(site);
        }
    }

    /** Retained messages with long topics, since only topics have to be in memory. */
    final class Retained implements Fill {

        private static final String PADDING = "r".repeat(1000);
        private static final int BATCH = 512;

        /** The messages of all batches before the one that met the limit. */
        private int stored;

        private static String topic(int number) {
            return "retained/" + number + "/" + PADDING;
        }

        @Override
        public String fill(Site site) throws Exception {
            long before = refusals(site);
            try (Peer publisher = connect(site, 0, Peer.of(5, FillClients.id(0)))) {
                while (FillClients.publish(publisher, stored, BATCH, true, Retained::topic, i -> i + PADDING)
                                        .cardinality()
                                == BATCH
                        && refusals(site) == before) {
                    stored += BATCH;
                }
            }
            return stored + " retained messages";
        }

        private static long refusals(Site site) throws Exception {
            return FillClients.sum(site, "metrics", "retained.refused.memory");
        }

        @Override
        public void verify(Site site) throws Exception {
            for (int node = 0; node < site.nodes.size(); node++) {
                try (Peer reader = connect(site, node, Peer.of(5, FillClients.id(0)))) {
                    for (int i = stored - 1; i >= 0; i -= 499) {
                        reader.subscribe(topic(i), 1);
                        assertThat(reader.take().text()).isEqualTo(i + PADDING);
                    }
                }
            }
        }

        @Override
        public void empty(Site site) throws Exception {
            try (Peer publisher = connect(site, 0, Peer.of(5, FillClients.id(0)))) {
                assertThat(FillClients.publish(publisher, 0, stored + BATCH, true, Retained::topic, i -> "")
                                .cardinality())
                        .isEqualTo(stored + BATCH);
            }
        }

        @Override
        public void checkAccepted(Site site) throws Exception {
            long before = refusals(site);
            try (Peer publisher = connect(site, 0, Peer.of(5, FillClients.id(0)))) {
                assertThat(publisher.retain(topic(0), 1, PADDING)).isLessThan(0x80);
                publisher.retain(topic(0), 1, "");
            }
            assertThat(refusals(site)).isEqualTo(before);
        }
    }

    /** Delayed messages on every node. They cannot be deleted, so all become due shortly after the restarts should be over. */
    final class Delayed implements Fill {

        private static final String PADDING = "d".repeat(8000);
        private static final int BATCH = 64;

        private final BitSet accepted = new BitSet();
        private long dueNanos;

        @Override
        public String fill(Site site) throws Exception {
            dueNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(site.deployment.isCluster() ? 150 : 45);
            try (Peer reader = connect(site, 0, persistent(0))) {
                reader.subscribe("due", 1);
                reader.disconnect();
            }
            int next = 0;
            for (int node = 0; node < site.nodes.size(); node++) {
                try (Peer publisher = connect(site, node, Peer.of(5, FillClients.id(1)))) {
                    BitSet batch;
                    do {
                        String topic = "$delayed/" + secondsLeft() + "/due";
                        batch = FillClients.publish(publisher, next, BATCH, false, i -> topic, i -> i + PADDING);
                        accepted.or(batch);
                        next += BATCH;
                    } while (batch.cardinality() == BATCH);
                }
            }
            return accepted.cardinality() + " delayed messages";
        }

        private long secondsLeft() {
            return TimeUnit.NANOSECONDS.toSeconds(dueNanos - System.nanoTime());
        }

        @Override
        public void verify(Site site) {
            assertThat(secondsLeft()).as("seconds until the messages are due").isPositive();
        }

        @Override
        public void empty(Site site) throws Exception {
            try (Peer reader = FillClients.resume(site, 0)) {
                reader.raw().patience((int) TimeUnit.SECONDS.toMillis(secondsLeft() + 60));
                while (!accepted.isEmpty()) {
                    accepted.clear(Integer.parseInt(reader.take().text().replace(PADDING, "")));
                }
            }
            FillClients.delete(site, List.of(0));
        }

        @Override
        public void checkAccepted(Site site) throws Exception {
            try (Peer publisher = connect(site, 0, Peer.of(5, FillClients.id(1)))) {
                assertThat(publisher.publish("$delayed/1/due", 1, PADDING)).isLessThan(0x80);
            }
        }
    }

    /** Small messages for many offline sessions, until the index of their records fills the heap. Fewer and longer queues would need gigabytes. */
    final class Queued implements Fill {

        private static final int SESSIONS = 20_000;
        private static final int BATCH = 2;

        private final BitSet accepted = new BitSet();
        private final List<Integer> sessions = new ArrayList<>();

        @Override
        public String fill(Site site) throws Exception {
            for (int session = 0; session < SESSIONS; session++) {
                try (Peer client = connect(site, session, persistent(session))) {
                    assertThat(client.subscribe("queued", 1)).isEqualTo(1);
                    client.disconnect();
                    sessions.add(session);
                }
            }
            try (Peer publisher = connect(site, 0, Peer.of(5, FillClients.id(-1)))) {
                for (int next = 0; accepted.cardinality() == next; next += BATCH) {
                    accepted.or(FillClients.publish(publisher, next, BATCH, false, i -> "queued", Integer::toString));
                }
            }
            FillClients.awaitAlarm(site);
            return accepted.cardinality() + " messages for each of " + SESSIONS + " sessions";
        }

        @Override
        public void verify(Site site) throws Exception {
            int session = sessions.remove(/* index */ sessions.size() - 1);
            try (Peer client = FillClients.resume(site, session)) {
                for (int number : accepted.stream().toArray()) {
                    assertThat(client.take().text()).isEqualTo(Integer.toString(number));
                }
                client.disconnect();
            }
            FillClients.delete(site, List.of(session));
        }

        @Override
        public void empty(Site site) throws Exception {
            FillClients.delete(site, sessions);
        }

        @Override
        public void checkAccepted(Site site) throws Exception {
            try (Peer publisher = connect(site, 0, Peer.of(5, FillClients.id(-1)))) {
                assertThat(publisher.publish("queued", 1, "more")).isLessThan(0x80);
            }
        }

        @Override
        public boolean pausesPublishers() {
            return true;
        }
    }
}
