package org.rmqtt.itest.cluster;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionTimeoutException;
import org.rmqtt.bench.cluster.LinkProxy.Mode;
import org.rmqtt.itest.cluster.FaultSchedule.Step;
import org.rmqtt.itest.fixture.Client;
import org.rmqtt.itest.fixture.ClusterNodes;
import org.rmqtt.test.support.Await;
import org.rmqtt.test.support.history.ClientHistory;
import org.rmqtt.test.support.history.ClientHistory.Persistence;
import org.rmqtt.test.support.history.HistoryChecker;
import org.rmqtt.test.support.history.HistoryRecorder;
import org.rmqtt.test.support.history.HistoryRecorder.ConnectionRecorder;
import org.rmqtt.test.support.history.InjectedFaults;

/**
 * Runs a schedule of faults on a cluster, and checks the clients' histories afterwards. Each node starts with a publisher, a clean subscriber,
 * a persistent subscriber that moves, and one that is offline until the end. Only the replicas have the backlog of the offline one.
 */
final class FaultRun implements AutoCloseable {
    private static final long PATIENCE_SECONDS = 60;
    private static final long SLOW_MILLIS = 40;
    private static final int SHOWN = 25;
    private static final int MIN_BACKLOG = 20;
    private static final long BURST_LEAD_MILLIS = 50;

    private final ClusterNodes nodes;
    private final int size;
    private final FaultSchedule schedule;
    private final String prefix;
    private final long startNanos = System.nanoTime();
    private final HistoryRecorder history = new HistoryRecorder(this::now);
    private final InjectedFaults faults = new InjectedFaults();
    private final Set<Integer> healthy = ConcurrentHashMap.newKeySet();
    private final long[] since;
    private final int[] marks;
    private final long[] pids;
    private final List<FaultPublisher> publishers = new ArrayList<>();
    private final List<FaultMover> movers = new ArrayList<>();
    private final List<Client> staying = new ArrayList<>();
    private final Map<Integer, List<String>> ended = new ConcurrentHashMap<>();
    private final AtomicIntegerArray kills;
    private final List<Future<?>> starts = new ArrayList<>();
    private final ScheduledExecutorService injector = Executors.newSingleThreadScheduledExecutor();

    FaultRun(ClusterNodes nodes, int size, FaultSchedule schedule, String prefix) {
        this.nodes = nodes;
        this.size = size;
        this.schedule = schedule;
        this.prefix = prefix;
        since = new long[(size + 1) * (size + 1)];
        marks = new int[size + 1];
        pids = new long[size + 1];
        kills = new AtomicIntegerArray(size + 1);
        for (int i = 1; i <= size; i++) {
            healthy.add(i);
            marks[i] = nodes.node(i).mark();
            pids[i] = nodes.node(i).pid();
        }
    }

    /** Does everything; the result is what is against the rules. */
    List<String> violations() throws Exception {
        for (int i = 1; i <= size; i++) {
            stay(i);
            movers.add(persistentSubscriber("mover", i));
        }
        for (int i = 1; i <= size; i++) {
            FaultMover offline = persistentSubscriber("offline", i);
            movers.add(offline);
            offline.disconnect();
        }
        for (int i = 1; i <= size; i++) {
            publishers.add(new FaultPublisher(history, nodes, healthy, prefix, i));
        }
        awaitBacklog();
        inject();
        for (Future<?> start : starts) {
            start.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        }
        List<String> wrong = new ArrayList<>();
        for (FaultPublisher publisher : publishers) {
            publisher.finish().ifPresent(wrong::add);
        }
        for (FaultMover mover : movers) {
            mover.settle(healthy);
        }
        wrong.addAll(awaitComplete());
        checker().violations().forEach(wrong::add);
        history.snapshot().forEach(client -> unexpectedDisconnect(client).ifPresent(wrong::add));
        return wrong.size() > SHOWN ? shortened(wrong) : wrong;
    }

    private long now() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    }

    String summary() {
        List<ClientHistory> clients = history.snapshot();
        return "%s: %d acknowledged, %d delivered; declared down %s"
                .formatted(
                        schedule,
                        clients.stream()
                                .flatMap(client -> client.publications().stream())
                                .filter(ClientHistory.Publication::isAcknowledged)
                                .count(),
                        clients.stream()
                                .mapToInt(client -> client.deliveries().size())
                                .sum(),
                        declaredDown());
    }

    /** A fault must find acknowledged messages that it could lose, however slowly the nodes start. */
    private void awaitBacklog() {
        Await.until(
                "every publisher has acknowledged messages",
                () -> history.snapshot().stream()
                                .filter(client -> client.publications().stream()
                                                .filter(ClientHistory.Publication::isAcknowledged)
                                                .count()
                                        >= MIN_BACKLOG)
                                .count()
                        >= size);
    }

    /** Some of each rule. */
    private static List<String> shortened(List<String> wrong) {
        List<String> some = new ArrayList<>();
        Map<String, Integer> shown = new HashMap<>();
        for (String each : wrong) {
            if (shown.merge(each.substring(0, each.indexOf(':')), 1, Integer::sum) <= SHOWN / 4) {
                some.add(each);
            }
        }
        some.add("and " + (wrong.size() - some.size()) + " more");
        return some;
    }

    private void stay(int node) throws Exception {
        String id = prefix + "-stay" + node;
        ConnectionRecorder connection = history.connecting(id, node, Persistence.CLEAN);
        Client client = Client.recorded(id, nodes.port(node), true, connection);
        client.subscribe(prefix + "/#", 2);
        connection.subscribed(topic -> topic.startsWith(prefix), 2);
        staying.add(client);
    }

    private FaultMover persistentSubscriber(String role, int node) throws Exception {
        FaultMover subscriber = new FaultMover(history, nodes, prefix + "-" + role + node, prefix);
        if (!subscriber.move(node).get(PATIENCE_SECONDS, TimeUnit.SECONDS)) {
            throw new AssertionError("node " + node + " refused a subscriber before the first fault");
        }
        return subscriber;
    }

    private HistoryChecker checker() {
        return new HistoryChecker(history.snapshot(), faults);
    }

    /** A subscriber stays connected unless its node is killed. A clean one is also disconnected if its node was declared down. */
    private Optional<String> unexpectedDisconnect(ClientHistory client) {
        return client.connections().stream()
                .filter(ClientHistory.Connection::isAccepted)
                .reduce((earlier, later) -> later)
                .filter(last -> !client.subscriptions().isEmpty()
                        && last.endMillis() != ClientHistory.NEVER
                        && !faults.hasFailed(last.node(), last.startMillis(), last.endMillis())
                        && !(client.persistence() == Persistence.CLEAN
                                && declaredDown().contains((int) last.node())))
                .map(last -> "disconnected: " + client.id() + " has lost " + last);
    }

    /** The nodes that were declared down while their process was running. */
    List<Integer> declaredDown() {
        return IntStream.rangeClosed(1, size)
                .filter(node -> said(node).stream().anyMatch(line -> line.contains("declared this node down")))
                .boxed()
                .toList();
    }

    /** What a node has said since the run began, also in processes that were killed. */
    private List<String> said(int node) {
        List<String> said = new ArrayList<>(ended.getOrDefault(node, List.of()));
        said.addAll(saidNow(node));
        return said;
    }

    private List<String> saidNow(int node) {
        int from = nodes.node(node).pid() == pids[node] ? marks[node] : 0;
        return nodes.node(node).output().lines().skip(from).toList();
    }

    /** Waits for the messages in flight, and returns what is still pending after the timeout. */
    private List<String> awaitComplete() {
        try {
            Await.until(
                    "all acknowledged messages",
                    () -> checker().pending().findAny().isEmpty());
            return List.of();
        } catch (ConditionTimeoutException e) {
            return checker().pending().toList();
        }
    }

    // ---- faults

    private void inject() throws InterruptedException {
        CountDownLatch left = new CountDownLatch(schedule.steps().size());
        List<Throwable> failures = new ArrayList<>();
        for (Step step : schedule.steps()) {
            injector.schedule(
                    () -> publishers.forEach(FaultPublisher::burst),
                    step.atMillis() - BURST_LEAD_MILLIS,
                    TimeUnit.MILLISECONDS);
            injector.schedule(
                    () -> {
                        try {
                            apply(step);
                        } catch (Exception | AssertionError e) {
                            failures.add(e);
                        }
                        left.countDown();
                    },
                    step.atMillis(),
                    TimeUnit.MILLISECONDS);
        }
        long last = schedule.steps().get(schedule.steps().size() - 1).atMillis();
        if (!left.await(last + TimeUnit.SECONDS.toMillis(PATIENCE_SECONDS), TimeUnit.MILLISECONDS)
                || !failures.isEmpty()) {
            throw new AssertionError("not all steps could be done: " + failures);
        }
        injector.shutdown();
    }

    private void apply(Step step) throws Exception {
        int node = step.node();
        long now = now();
        switch (step.kind()) {
            case KILL -> {
                healthy.remove(node);
                kills.incrementAndGet(node);
                nodes.kill(node);
                ended.computeIfAbsent(node, key -> new ArrayList<>()).addAll(saidNow(node));
                faults.killed(node, now, now());
            }
            case START -> {
                nodes.launch(node);
                int killed = kills.get(node);
                starts.add(Executors.newSingleThreadExecutor(FaultRun::daemon).submit(() -> awaitUp(node, killed)));
            }
            case STOP -> {
                healthy.remove(node);
                since[node] = now;
                nodes.signal(node, "STOP");
            }
            case CONTINUE -> {
                nodes.signal(node, "CONT");
                faults.impaired(node, since[node], now());
                healthy.add(node);
            }
            case MOVE -> {
                int target = healthy.contains(node)
                        ? node
                        : healthy.stream().findFirst().orElse(node);
                movers.get(step.other() - 1).move(target);
            }
            default -> link(step, now);
        }
    }

    /** A node that is killed again before it is up is waited for after its next start. */
    private void awaitUp(int node, int killed) {
        try {
            nodes.awaitUp(node);
            healthy.add(node);
        } catch (AssertionError e) {
            if (kills.get(node) == killed) {
                throw e;
            }
        }
    }

    static Thread daemon(Runnable task) {
        Thread thread = new Thread(task, "fault-run");
        thread.setDaemon(true);
        return thread;
    }

    private void link(Step step, long now) {
        Mode mode = switch (step.kind()) {
            case CUT, CUT_ONE_WAY -> Mode.CUT;
            case SILENCE -> Mode.SILENT;
            default -> Mode.OPEN;
        };
        long delayMillis = step.kind() == FaultSchedule.Kind.SLOW ? SLOW_MILLIS : 0;
        int node = step.node();
        int place = node * (size + 1) + step.other();
        Set<Integer> touched = new HashSet<>(Set.of(node));
        if (step.other() == 0) {
            IntStream.rangeClosed(1, size).forEach(touched::add);
            nodes.links().around(node, mode, delayMillis);
        } else if (step.kind() == FaultSchedule.Kind.CUT_ONE_WAY) {
            nodes.links().oneWay(node, step.other(), mode, delayMillis);
        } else {
            nodes.links().between(node, step.other(), mode, delayMillis);
        }
        if (mode == Mode.OPEN && delayMillis == 0) {
            touched.add(Math.max(step.other(), 1));
            touched.forEach(each -> faults.impaired(each, since[place], now()));
            healthy.add(node);
        } else {
            since[place] = now;
            if (step.other() == 0) {
                healthy.remove(node);
            }
        }
    }

    @Override
    public void close() {
        injector.shutdownNow();
        publishers.forEach(FaultPublisher::close);
        movers.forEach(FaultMover::close);
        staying.forEach(Client::close);
    }
}
