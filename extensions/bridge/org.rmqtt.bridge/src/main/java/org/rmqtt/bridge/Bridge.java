package org.rmqtt.bridge;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.framework.BundleContext;
import org.rmqtt.api.bridge.BridgeControl;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.broker.ClusterView;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.feed.Feed;
import org.rmqtt.api.feed.FeedSettings;
import org.rmqtt.api.feed.WhenFull;
import org.rmqtt.bridge.settings.QueueLimits;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One bridge with its thread, which keeps the link open while it is this node's turn, and tries again with growing pauses. */
final class Bridge implements BridgeControl {
    /** A change of these needs no new connection. */
    static final Set<String> LIVE = Set.of("paused", "dead_letter_topic", "forward_bridged", "reconnect_interval");

    private static final Logger LOG = LoggerFactory.getLogger(Bridge.class);
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long FINISH_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long FINISH_STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    /** A connection without messages has proved itself after this time. */
    private static final long STEADY_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long END_NANOS = TimeUnit.SECONDS.toNanos(4);
    private static final long TEST_SECONDS = 4;

    private final BridgePlugin plugin;
    private final Site site;
    private final Outlet outlet;
    private final boolean isIngress;
    /** Null if each node takes messages in, and none go out. */
    private final Feed feed;

    /** Null if dead letters are not stored. */
    private final BridgeDeadLetters deadLetters;

    private final Thread thread;

    private volatile State state = State.STANDBY;
    private volatile boolean isEnding;
    private volatile long endNanos;
    private volatile boolean isOpening;
    private volatile String warning = "";

    /** Why the destination seems to reject all messages; empty if it does not. */
    private volatile String rejecting = "";

    /** Null until it is known. */
    private volatile ClusterView cluster;

    private CompletableFuture<Void> test = CompletableFuture.completedFuture(null);

    // of its thread
    private Link link;

    /** The node that the link names itself after; 0 for the cluster. */
    private long linkNode;

    private boolean isOpen;
    private long pauseNanos = FIRST_PAUSE_NANOS;
    private long retryNanos = System.nanoTime();
    private long lookNanos = retryNanos;
    private long openedNanos;
    private long answeredNanos;

    Bridge(BridgePlugin plugin, BundleContext context, BrokerRuntime runtime, Table settings, Meters meters) {
        this.plugin = plugin;
        thread = thread(this::run, plugin.plugin() + "/" + settings.text("name"));
        site = new Site(
                context,
                runtime,
                plugin.plugin(),
                plugin.options(),
                settings,
                meters,
                () -> LockSupport.unpark(thread));

        List<Route> routes = plugin.routes(settings);
        isIngress = routes.isEmpty() || site.options().hasDynamicFilters();
        FeedSettings queue = routes.isEmpty() && !site.options().hasDynamicFilters()
                ? FeedSettings.of(site.name())
                : queue(settings, routes);
        outlet = new Outlet(site, routes, queue.maxAge(), System::nanoTime, new SplittableRandom());
        site.setOldestPending(outlet::oldestPendingMillis);
        feed = routes.isEmpty() && (settings.flag("on_every_node") || plugin.isShared(settings))
                ? null
                : site.options().hasDynamicFilters()
                        ? runtime.dynamicFeed(queue, outlet::offer)
                        : runtime.feed(queue, outlet::offer);
        site.setFeed(feed);
        if (feed == null && plugin.storesState(settings)) {
            site.openStateFeed();
        }
        flow(false);
        deadLetters = QueueLimits.of(settings, "dead_letters").maxMessages() == 0
                ? null
                : new BridgeDeadLetters(site, settings.flag("on_every_node"), plugin.retryRouter(settings));
        site.setDeadLetters(deadLetters == null ? null : deadLetters.store().feed());
        thread.start();
    }

    private Thread thread(Runnable task, String name) {
        Thread made = new Thread(task, name);
        made.setDaemon(true);
        // clients look classes up by name, and one that is not found at the first use stays missing
        made.setContextClassLoader(plugin.getClass().getClassLoader());
        return made;
    }

    private FeedSettings queue(Table settings, List<Route> routes) {
        QueueLimits limits = QueueLimits.of(settings, "queue");
        boolean asRmqtt = settings.has("message_channel_capacity") && !settings.has("queue.max_messages");
        return new FeedSettings(
                site.name(),
                routes.stream().map(Route::filter).collect(Collectors.toSet()),
                routes.stream().filter(Route::withRetained).map(Route::filter).collect(Collectors.toSet()),
                settings.number("max_inflight"),
                asRmqtt ? settings.number("message_channel_capacity") : limits.maxMessages(),
                limits.maxBytes(),
                limits.maxAge(),
                settings.flag("on_every_node"),
                WhenFull.valueOf(settings.text("queue.when_full").toUpperCase(Locale.ROOT)));
    }

    Site site() {
        return site;
    }

    CompletionStage<Void> ready() {
        return feed == null ? CompletableFuture.completedFuture(null) : feed.ready();
    }

    /** Completes when its dead letters are open too. */
    CompletionStage<Void> opened() {
        return deadLetters == null
                ? ready()
                : ready().thenCompose(done -> deadLetters.store().feed().ready());
    }

    private void flow(boolean flows) {
        if (feed != null) {
            feed.setPaused(!flows);
        }
    }

    private void run() {
        while (!isEnding) {
            try {
                step();
            } catch (Exception | LinkageError e) {
                failed(e);
            }
            LockSupport.parkNanos(LOOK_NANOS);
        }
        finish();
    }

    private void step() throws Exception {
        if (outlet.sweep()) {
            disconnect(true);
        }
        if (deadLetters != null) {
            deadLetters.step();
        }
        boolean isPaused = site.settings().flag("paused");
        if (isPaused || feed != null && !feed.isHere() || isLeftToTheCluster()) {
            finish();
            if (!isPaused && link != null) {
                // another node may use the session that the link has there
                disconnect(true);
            }
            become(isPaused ? State.PAUSED : State.STANDBY, "");
        } else if (link != null && linkNode != actsFor(cluster)) {
            // the node has joined or left a cluster
            finish();
            disconnect(true);
        } else if (!isOpen && System.nanoTime() - retryNanos >= 0) {
            connect();
        }
        if (System.nanoTime() - lookNanos >= 0) {
            lookNanos = System.nanoTime() + LOOK_NANOS;
            look();
        }
        if (isOpen) {
            outlet.send(link);
            site.inlet().check();
        }
    }

    /** What a node that has left its cluster took in, the cluster's subscribers would miss. */
    private boolean isLeftToTheCluster() {
        ClusterView known = cluster;
        return isIngress && known != null && hasLeft(known) && !site.settings().flag("on_every_node");
    }

    private static boolean hasLeft(ClusterView view) {
        return view.figures().containsKey("left_cluster");
    }

    private long actsFor(ClusterView view) {
        // a node that was declared down is no member for a moment, but does not run the bridge on its own then
        boolean isMember = !hasLeft(view) && (view.member() || link != null && linkNode == 0);
        return isMember && feed != null && !site.settings().flag("on_every_node") ? 0 : view.nodeId();
    }

    private void connect() throws Exception {
        if (state != State.DOWN) {
            become(State.CONNECTING, "");
        }
        isOpening = true;
        try {
            see(site.runtime().cluster().toCompletableFuture().get());
            if (isLeftToTheCluster()) {
                return;
            }
            if (deadLetters != null) {
                deadLetters.awaitReady();
            }
            if (site.stateFeed() != null) {
                site.stateFeed().ready().toCompletableFuture().get();
            }
            if (link == null) {
                linkNode = actsFor(cluster);
                site.setNode(linkNode);
                link = plugin.link(site);
            }
            isOpen = true;
            link.open();
            link.begin();
        } finally {
            isOpening = false;
        }
        openedNanos = System.nanoTime();
        answeredNanos = openedNanos;
        lookNanos = openedNanos;
        flow(true);
    }

    private void see(ClusterView view) {
        cluster = view;
        Trail.setCluster(view);
    }

    private void look() throws Exception {
        site.meters().sample();
        if (feed != null && feed.isHere()) {
            site.meters().queueHasDropped(site.queue().dropped());
        }
        site.runtime().cluster().thenAccept(this::see);
        warning = link == null ? "" : link.warning();
        rejecting = outlet.trouble();
        if (!isOpen) {
            return;
        }
        site.inlet().check();
        long now = System.nanoTime();
        outlet.acknowledgeSettled();
        boolean hasAnswer = outlet.takeAnswer();
        boolean hasHeartbeat = link.takeHeartbeat();
        if (outlet.takeRejection() || hasAnswer || hasHeartbeat || outlet.isIdle()) {
            answeredNanos = now;
        }
        if (hasAnswer || now - openedNanos > STEADY_NANOS) {
            pauseNanos = FIRST_PAUSE_NANOS;
        }
        String trouble = link.trouble();
        if (trouble.isEmpty() && !link.detectsTimeouts() && outlet.isOverdue(now - answeredNanos)) {
            trouble = "timeout: no acknowledgement from the server for "
                    + site.settings().text("timeout");
            if (!link.repeatsItself()) {
                throw new IOException(trouble);
            }
        }
        trouble = trouble.isEmpty() && site.options().isDownWhileRejected() ? rejecting : trouble;
        if (!trouble.isEmpty()) {
            become(State.DOWN, trouble);
        } else if (state != State.DOWN || answeredNanos == now) {
            become(State.CONNECTED, "");
        }
    }

    private void failed(Throwable cause) {
        LOG.debug("Bridge {} failed: {}", site.name(), cause.getClass().getName());
        if (!isEnding) {
            site.meters().add(Meters.Count.FAILURES, 1);
            become(State.DOWN, isOpen ? link.describe(cause) : Words.of(cause));
        }
        boolean hasSuspect = isOpen && !isEnding && outlet.linkFailed(link, cause);
        disconnect(false);
        if (hasSuspect) {
            return;
        }
        pauseNanos = Math.min(
                2 * (outlet.takeAnswer() ? FIRST_PAUSE_NANOS : pauseNanos),
                site.reconnectInterval().toNanos());
        retryNanos = System.nanoTime() + ThreadLocalRandom.current().nextLong(pauseNanos / 2, pauseNanos);
    }

    private void become(State next, String trouble) {
        if (next == State.DOWN) {
            if (state != next) {
                LOG.warn("Bridge {} to {} is down, retrying: {}", site.name(), server(), trouble);
            }
            site.meters().trouble(trouble);
        } else if (state != next && next != State.CONNECTING) {
            LOG.info(
                    "Bridge {} to {} is {}",
                    site.name(),
                    server(),
                    next == State.STANDBY
                            ? "on standby on this node"
                            : next.name().toLowerCase(Locale.ROOT));
        }
        state = next;
    }

    /** Gives what is under way a moment, so that it need not be sent again. */
    private void finish() {
        flow(false);
        long deadline = System.nanoTime() + FINISH_NANOS;
        boolean isWithdrawn = false;
        try {
            while (isOpen
                    && state != State.DOWN
                    && !isWithdrawn
                    && !outlet.isIdle()
                    && System.nanoTime() - deadline < 0) {
                outlet.send(link);
                site.inlet().check();
                LockSupport.parkNanos(FINISH_STEP_NANOS);
                isWithdrawn = outlet.sweep();
            }
        } catch (Exception e) {
            LOG.debug("Bridge {} stopped with messages in flight, which stay queued: {}", site.name(), Words.of(e));
        }
        if (isOpen) {
            disconnect(isWithdrawn);
        }
    }

    private void disconnect(boolean forGood) {
        flow(false);
        if (isOpen) {
            isOpen = false;
            close(link, site);
        }
        link = forGood ? null : link;
        outlet.rewind(forGood);
    }

    static void close(Link link, Site site) {
        // an interruption has done its work by now
        Thread.interrupted();
        try {
            try {
                site.inlet().endReading();
            } finally {
                link.close();
            }
        } catch (Exception | LinkageError e) {
            LOG.debug("Bridge {} did not close gracefully: {}", site.name(), Words.of(e));
        }
        site.renewInlet();
    }

    /** Begins to end; any thread. */
    void end() {
        if (isEnding) {
            return;
        }
        endNanos = System.nanoTime();
        isEnding = true;
        if (isOpening) {
            thread.interrupt();
        }
        site.wake();
    }

    boolean isEnding() {
        return isEnding;
    }

    void awaitEnd() {
        try {
            TimeUnit.NANOSECONDS.timedJoin(thread, endNanos + END_NANOS - System.nanoTime());
            thread.interrupt();
            TimeUnit.NANOSECONDS.timedJoin(thread, endNanos + 2 * END_NANOS - System.nanoTime());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        site.closeInlets();
        if (site.stateFeed() != null) {
            site.stateFeed().close();
        }
        if (feed != null) {
            feed.close();
        }
        if (deadLetters != null) {
            deadLetters.close();
        }
    }

    private String server() {
        Table settings = site.settings();
        if (settings.has("url")) {
            return settings.text("url").replaceFirst("(?s)\\?.*", "");
        }
        return Stream.of("server", "servers")
                .filter(settings::has)
                .findFirst()
                .map(key -> Words.servers(settings.text(key)))
                .orElse("local");
    }

    @Override
    public View view() {
        Meters.Trouble last = site.meters().lastTrouble();
        return plugin.withMetrics(new View(
                plugin.plugin(),
                site.settings().text("name"),
                plugin.pauseKey(site.settings()),
                server(),
                state,
                last.words(),
                last.millis(),
                site.meters().counters(),
                site.meters()
                        .gauges(
                                site.queue(),
                                deadLetters == null ? 0 : deadLetters.store().count())));
    }

    @Override
    public String warning() {
        boolean isRejected = state == State.CONNECTED && !site.options().isDownWhileRejected();
        return Words.all(
                warning,
                isRejected && !rejecting.isEmpty() ? "retries a message: " + rejecting : "",
                deadLetters != null && deadLetters.store().count() > 0 ? "has dead letters; retry or purge them" : "");
    }

    @Override
    public List<DeadLetter> deadLetters(int limit) {
        return deadLetters == null ? List.of() : deadLetters.store().list(limit);
    }

    @Override
    public long retryDeadLetters(String id) {
        return deadLetters == null ? 0 : deadLetters.store().retry(id);
    }

    @Override
    public CompletionStage<Long> purgeDeadLetters(String id) {
        return deadLetters == null ? CompletableFuture.completedFuture(0L) : deadLetters.purge(id);
    }

    @Override
    public boolean skip() {
        return deadLetters != null && outlet.requestSkip();
    }

    @Override
    public CompletionStage<Long> dropQueue() {
        return feed == null ? CompletableFuture.completedFuture(0L) : feed.clear();
    }

    @Override
    public synchronized CompletionStage<Void> test() {
        if (test.isDone()) {
            CompletableFuture<Void> result = new CompletableFuture<>();
            Thread tester = thread(() -> test(result), site.name() + "-test");
            test = result.orTimeout(TEST_SECONDS, TimeUnit.SECONDS).exceptionally(cause -> {
                tester.interrupt();
                throw new IllegalStateException(Words.of(cause));
            });
            tester.start();
        }
        return test;
    }

    private void test(CompletableFuture<Void> result) {
        Site beside = site.forTest();
        Link tried = null;
        try {
            tried = plugin.link(beside);
            tried.open();
            tried.test();
            if (state != State.STANDBY && state != State.PAUSED && !rejecting.isEmpty()) {
                throw new IOException(rejecting);
            }
            result.complete(null);
        } catch (Exception | LinkageError e) {
            result.completeExceptionally(tried == null ? e : new IOException(tried.describe(e)));
        }
        if (tried != null) {
            close(tried, beside);
        }
    }
}
