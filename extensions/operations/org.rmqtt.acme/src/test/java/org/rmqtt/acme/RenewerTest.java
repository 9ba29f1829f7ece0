package org.rmqtt.acme;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.cluster.PeerNetwork;
import org.shredzone.acme4j.exception.AcmeException;

/** Nodes with a fake CA, network and clock. */
class RenewerTest {
    private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");

    @TempDir
    Path directory;

    private final Map<Long, Function<PeerNetwork.Question, byte[]>> online = new HashMap<>();
    private final List<Long> orders = new ArrayList<>();
    private Instant now = START;
    private AcmeSettings settings = Fixtures.settings("a");
    private Optional<AcmeException> refusal = Optional.empty();
    private Optional<RenewalSchedule.Window> suggested = Optional.empty();
    private Step duringOrder = () -> {};

    private interface Step {
        void run() throws IOException, InterruptedException;
    }

    private final class Node implements Authority {
        final long id;
        final StateStore store;
        final Renewer renewer;

        Node(long id, int size) throws IOException {
            this.id = id;
            store = new StateStore(directory.resolve("node" + id));
            store.load();
            PeerExchange peers = new PeerExchange(id, store);
            if (size > 1) {
                peers.join(network(id, size));
            }
            renewer = new Renewer(id, store, peers, this, () -> size > 1, () -> now);
        }

        Node run() throws IOException, InterruptedException {
            renewer.run(settings, true);
            return this;
        }

        @Override
        public String order(AcmeSettings wanted, AcmeState state)
                throws AcmeException, IOException, InterruptedException {
            orders.add(id);
            duringOrder.run();
            if (refusal.isPresent()) {
                throw refusal.get();
            }
            return Fixtures.pem(now, ofDays(6));
        }

        @Override
        public Advice advice(AcmeSettings wanted, AcmeState state) {
            return new Advice(suggested, Optional.empty());
        }
    }

    @SuppressWarnings("unchecked") // the argument of PeerNetwork.answer
    private PeerNetwork network(long id, int size) {
        return (PeerNetwork) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {PeerNetwork.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("answer")) {
                        return online.put(id, (Function<PeerNetwork.Question, byte[]>) arguments[1]);
                    } else if (method.getName().equals("peers")) {
                        return LongStream.rangeClosed(1, size)
                                .filter(each -> each != id)
                                .boxed()
                                .toList();
                    }
                    Function<PeerNetwork.Question, byte[]> peer = online.get((Long) arguments[0]);
                    return peer == null
                            ? CompletableFuture.failedFuture(new IOException("offline"))
                            : CompletableFuture.completedFuture(
                                    peer.apply(new PeerNetwork.Question(id, (byte[]) arguments[2])));
                });
    }

    /** Each call is a restart too. */
    private int ordersAt(Duration sinceStart) throws Exception {
        now = START.plus(sinceStart);
        new Node(1, 1).run();
        return orders.size();
    }

    @Test
    void aCertificateIsRenewedAfterTwoThirdsOfItsLifetimeAndNotAtARestart() throws Exception {
        assertThat(ordersAt(Duration.ZERO)).isOne();
        assertThat(ordersAt(ofDays(4).minusSeconds(1))).isOne();
        assertThat(ordersAt(ofDays(4))).isEqualTo(2);
    }

    @Test
    void theWindowOfTheCaTakesPrecedence() throws Exception {
        ordersAt(Duration.ZERO);
        suggested = Optional.of(new RenewalSchedule.Window(START.plus(ofHours(24)), START.plus(ofHours(25))));

        assertThat(ordersAt(ofHours(23))).isOne();
        assertThat(ordersAt(ofHours(25))).isEqualTo(2);
        assertThat(ordersAt(ofHours(30)))
                .as("the window has stayed in the past")
                .isEqualTo(2);
    }

    @Test
    void aWindowAfterTheExpiryIsNotAwaited() throws Exception {
        ordersAt(Duration.ZERO);
        suggested = Optional.of(new RenewalSchedule.Window(START.plus(ofDays(7)), START.plus(ofDays(8))));

        assertThat(ordersAt(ofDays(5))).isOne();
        assertThat(ordersAt(ofDays(6).minusHours(1))).isEqualTo(2);
    }

    @Test
    void aFailureKeepsTheCertificateAndBacksOffAcrossRestarts() throws Exception {
        String pem = new Node(1, 1).run().store.get().pem();
        refusal = Optional.of(new AcmeException("no route"));

        assertThat(ordersAt(ofDays(4))).isEqualTo(2);
        assertThat(ordersAt(ofDays(4).plusSeconds(119))).isEqualTo(2);
        assertThat(ordersAt(ofDays(4).plusSeconds(121))).isEqualTo(3);
        assertThat(ordersAt(ofDays(4).plusMinutes(6))).isEqualTo(3);
        AcmeState failed = new Node(1, 1).store.get();
        assertThat(failed.pem()).isEqualTo(pem);
        assertThat(Renewer.failure(settings, failed).orElseThrow()).contains("no route", "2030-01-05T00:06:01");

        refusal = Optional.empty();
        assertThat(ordersAt(ofDays(4).plusMinutes(7))).isEqualTo(4);
        assertThat(Renewer.failure(settings, new Node(1, 1).store.get())).isEmpty();
    }

    @Test
    void aRateLimitIsAwaitedUnlessTheHostsChange() throws Exception {
        refusal = Optional.of(new Authority.RetryLaterException(new AcmeException("too many"), START.plus(ofDays(1))));

        assertThat(ordersAt(Duration.ZERO)).isOne();
        assertThat(ordersAt(ofHours(23))).isOne();
        settings = Fixtures.settings("b");
        assertThat(ordersAt(ofHours(23))).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFailureWithTheClockAYearAheadCostsOneBackoff(boolean restarts) throws Exception {
        refusal = Optional.of(new AcmeException("expired"));
        now = START.plus(ofDays(365));
        Node before = new Node(1, 1).run().run();
        now = START;
        Node node = restarts ? new Node(1, 1).run() : before.run();
        assertThat(Renewer.failure(settings, node.renewer.clamped(node.store.get()))
                        .orElseThrow())
                .contains("2030-01-01T00:02:00Z");

        now = START.plusSeconds(119);
        node.run();
        assertThat(orders).hasSize(1);
        refusal = Optional.empty();
        now = START.plusSeconds(120);
        assertThat(node.run().store.get().pem()).isNotEmpty();
    }

    @Test
    void aCertificateThatWasReceivedInTheFutureIsRenewed() throws Exception {
        duringOrder = () -> now = START.plus(ofDays(365));
        StateStore store = new Node(1, 1).run().store;
        store.merge(store.get().withAttempt(settings, 0).withCertificate(Fixtures.pem(START, ofDays(6)), 0));
        store.persist();
        duringOrder = () -> {};
        now = START;
        Node node = new Node(1, 1).run();

        now = START.plus(ofDays(4));
        node.run();

        assertThat(orders).hasSize(2);
    }

    @Test
    void aCrashDuringAnOrderCountsAsAnAttempt() throws Exception {
        duringOrder = () -> {
            throw new InterruptedException();
        };
        assertThatThrownBy(() -> ordersAt(Duration.ZERO)).isInstanceOf(InterruptedException.class);

        assertThat(ordersAt(ofSeconds(10))).isOne();
    }

    @Test
    void aCorruptStateIsReplaced() throws Exception {
        ordersAt(Duration.ZERO);
        Files.writeString(directory.resolve("node1/acme.json"), "{\"version\": \"1");

        assertThat(ordersAt(ofSeconds(1))).isEqualTo(2);
    }

    @Test
    void oneNodeOrdersWhileTheOthersHaveItsAccountAndALateNodeGetsTheResult() throws Exception {
        Node third = new Node(3, 3).run();
        Node second = new Node(2, 3);
        duringOrder = () -> {
            assertThat(third.store.get().account())
                    .isNotEmpty()
                    .isEqualTo(second.store.get().account());
            now = now.plus(ofMinutes(3));
            third.run();
            new Node(1, 3).run();
        };
        second.run();
        Node first = new Node(1, 3).run();

        assertThat(orders).containsExactly(2L);
        assertThat(first.store.get().pem())
                .isNotEmpty()
                .isEqualTo(third.store.get().pem());
    }

    @Test
    void aFailureIsReportedByAllNodesAndPassesTheTurnOn() throws Exception {
        refusal = Optional.of(new AcmeException("no route"));
        Node second = new Node(2, 2).run();
        Node first = new Node(1, 2).run();
        assertThat(Renewer.failure(settings, second.store.get())).isPresent();

        now = now.plus(ofMinutes(3));
        first.run();
        second.run();

        assertThat(orders).containsExactly(1L, 2L);
    }

    @Test
    void aNodeWithoutAMajorityWaitsAndItsFailureDoesNotReplaceACertificate() throws Exception {
        Node third = new Node(3, 3).run();
        Node second = new Node(2, 3).run();
        online.clear();
        refusal = Optional.of(new AcmeException("no route"));
        Node first = new Node(1, 3).run();
        assertThat(orders).containsExactly(2L);
        now = now.plus(Renewer.MINORITY_WAIT).plusSeconds(1);
        first.run();
        assertThat(orders).containsExactly(2L, 1L);

        third.run();
        new Node(2, 3).run();
        first.run();

        assertThat(List.of(first.store.get(), third.store.get())).containsOnly(second.store.get());
    }

    @Test
    void aDirectoryWithCredentialsIsRejectedWithoutQuotingThem() {
        assertThatThrownBy(() -> AcmeSettings.of(Map.of("directory", "https://u:hush@127.0.0.1:1/?k=hush")))
                .hasMessageContaining("directory")
                .hasMessageNotContaining("hush");
    }

    @Test
    void hostsRequireTheTerms() {
        assertThatThrownBy(() -> AcmeSettings.of(Map.of("hosts", "a", "directory", "https://127.0.0.1:1/")))
                .hasMessageContaining("accept_terms");
    }
}
