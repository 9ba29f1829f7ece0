package org.rmqtt.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.config.KeySchema;
import org.rmqtt.api.config.MoreKeys;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.feed.Feed;
import org.rmqtt.api.feed.Publisher;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.bridge.settings.CommonKeys;

/** The real outlet between a model feed and a model server, in virtual time. Its entries are {@code a} and {@code b}. */
final class ModelBridge {
    static final long MILLI = 1_000_000;
    static final long SECOND = 1000 * MILLI;
    private static final long TIMEOUT = 15 * SECOND;

    /** How the link works. */
    enum Kind {
        /** Batches in transactions, as for SQL. */
        TRANSACTIONS,
        /** Batches without trial writes, as for HTTP. */
        REQUESTS,
        /** Many messages in flight, as for MQTT. */
        PIPELINE
    }

    /** How a request fails. */
    enum Failure {
        REJECTION,
        SERVER_ERROR,
        DISCONNECT,
        TIMEOUT,
        UNAVAILABLE
    }

    @MoreKeys(include = {CommonKeys.All.class, CommonKeys.Queue.class, CommonKeys.Outbound.class})
    interface Keys {}

    private static final KeySchema SCHEMA = KeySchema.of(Keys.class);

    final ModelFeed feed;
    final ModelFeed store = new ModelFeed(1);
    final Outlet outlet;

    /** The payloads that the server has stored. */
    final List<String> written = new ArrayList<>();

    /** Which messages the server rejects. */
    Predicate<Message> rejects = message -> text(message).startsWith("bad");

    Failure messageFailure = Failure.REJECTION;

    /** Whether a request fails whatever it contains. */
    BooleanSupplier isFailing = () -> false;

    Failure serverFailure = Failure.DISCONNECT;
    BooleanSupplier failsToStore = () -> false;

    /** While it is incomplete, dead letters are stored but not confirmed. */
    CompletableFuture<Void> storeConfirmation = CompletableFuture.completedFuture(null);

    long nanosPerMessage = 1000;
    long nanosPerRequest;
    int attempts;
    long now;

    private final Site site;
    private final Link link;
    private final Deque<Parcel> inFlight = new ArrayDeque<>();
    private Consumer<Feed.Batch> storeReader = batch -> {};
    private boolean isWoken;
    private long number;
    private long limitedUntil;
    private long backoff = 100 * MILLI;

    ModelBridge(Kind kind, int window) {
        feed = new ModelFeed(window);
        Table settings = SCHEMA.read(Map.of("bridges.0.enable", true))
                .usable()
                .tables("bridges")
                .get(0);
        BrokerRuntime runtime = (BrokerRuntime) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {BrokerRuntime.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "nodeId" -> 1L;
                    case "feed" -> openStore(arguments[1]);
                    default -> new Appender();
                });
        site = new Site(null, runtime, "model-egress-x", settings, new Meters("model"), () -> isWoken = true);
        site.setFeed(feed);
        site.setDeadLetters(store);
        List<Route> routes = Stream.of("a", "b")
                .map(filter -> new Route(filter, false, 0, false))
                .toList();
        outlet = new Outlet(site, routes, Duration.ofDays(7), () -> now, new SplittableRandom(1));
        link = kind == Kind.PIPELINE ? new Pipeline() : new Batches(kind == Kind.TRANSACTIONS);
    }

    static String text(Message message) {
        return new String(message.payload(), UTF_8);
    }

    void publish(String topic, List<String> payloads) {
        for (String payload : payloads) {
            feed.add(new Message(
                    topic,
                    payload.getBytes(UTF_8),
                    QoS.AT_LEAST_ONCE,
                    false,
                    MessageProperties.NONE,
                    new Origin(Origin.Kind.CUSTOM, 1, "device", null, null),
                    System.currentTimeMillis(),
                    ++number));
        }
    }

    List<String> deadLetters() {
        return store.waiting().stream()
                .map(stored -> text(Rejection.decode(stored).message()))
                .toList();
    }

    @SuppressWarnings("unchecked")
    private Feed openStore(Object reader) {
        storeReader = (Consumer<Feed.Batch>) reader;
        return store;
    }

    BridgeDeadLetters openDeadLetters() {
        return new BridgeDeadLetters(site, false, RetryRouter.NONE);
    }

    /** Moves all dead letters back to the queue. */
    void retry(BridgeDeadLetters letters) {
        letters.store().retry("");
        for (long left = letters.store().count(); left > 0; left--) {
            store.offerTo(storeReader);
            letters.store().step();
        }
    }

    /** Does what the thread of a bridge does, for some virtual time. */
    void run(long nanos) {
        for (long end = now + nanos; now < end; ) {
            feed.offerTo(outlet::offer);
            isWoken = false;
            try {
                outlet.sweep();
                outlet.send(link);
                respond();
                site.inlet().check();
                feed.offerTo(outlet::offer);
                now += isWoken ? MILLI / 10 : 200 * MILLI;
            } catch (Exception e) {
                boolean hasSuspect = outlet.linkFailed(link, e);
                inFlight.clear();
                Bridge.close(link, site);
                outlet.rewind(false);
                if (!hasSuspect) {
                    backoff = outlet.takeAnswer() ? 200 * MILLI : Math.min(2 * backoff, 5 * SECOND);
                }
                now += hasSuspect ? MILLI : backoff;
            }
        }
    }

    void sendWithoutResponse() throws Exception {
        feed.offerTo(outlet::offer);
        outlet.send(link);
    }

    private void respond() throws IOException {
        while (!inFlight.isEmpty()) {
            Parcel parcel = inFlight.remove();
            try {
                serve(List.of(parcel.message()), true);
                parcel.delivered();
            } catch (RejectedException e) {
                if (e.mayBeOutage()) {
                    throw new IOException(e);
                }
                parcel.refused(e.getMessage());
            }
        }
    }

    private void serve(List<Message> batch, boolean isStored) throws IOException {
        attempts++;
        long nanos = nanosPerRequest + nanosPerMessage * batch.size();
        now += Math.min(nanos, TIMEOUT);
        if (nanos > TIMEOUT) {
            throw new IOException("no response");
        }
        if (isFailing.getAsBoolean()) {
            fail(serverFailure, "busy");
        }
        if (batch.stream().anyMatch(rejects)) {
            fail(messageFailure, "no");
        }
        if (isStored) {
            batch.forEach(message -> written.add(text(message)));
        }
    }

    private void fail(Failure failure, String reason) throws IOException {
        now += failure == Failure.TIMEOUT ? TIMEOUT : 0;
        switch (failure) {
            case REJECTION, SERVER_ERROR -> throw new RejectedException(reason, failure == Failure.SERVER_ERROR);
            case DISCONNECT, TIMEOUT -> throw new IOException("no response");
            case UNAVAILABLE -> throw new UnavailableException(reason);
        }
    }

    /** Fails all requests but one in each period. */
    BooleanSupplier rateLimit(long periodNanos) {
        return () -> {
            boolean isLimited = now < limitedUntil;
            limitedUntil = isLimited ? limitedUntil : now + periodNanos;
            return isLimited;
        };
    }

    private final class Batches extends BatchLink<Message> {
        private final boolean supportsTrial;

        Batches(boolean supportsTrial) {
            super(site, 4096, 1 << 20, () -> now);
            this.supportsTrial = supportsTrial;
        }

        @Override
        public void open() {}

        @Override
        protected Message prepare(Parcel parcel) {
            if (text(parcel.message()).startsWith("unfit")) {
                throw new IllegalArgumentException("it cannot be encoded");
            }
            return parcel.message();
        }

        @Override
        protected long weigh(Message item) {
            return item.payload().length;
        }

        @Override
        protected void write(List<Message> batch) throws IOException {
            serve(batch, true);
        }

        @Override
        protected boolean supportsTrial() {
            return supportsTrial;
        }

        @Override
        protected void trial(List<Message> batch) throws IOException {
            serve(batch, false);
        }

        @Override
        protected void disconnect() {}
    }

    private final class Pipeline implements Link {
        @Override
        public void open() {}

        @Override
        public boolean send(Parcel parcel) {
            if (text(parcel.message()).startsWith("unfit")) {
                throw new IllegalArgumentException("it cannot be encoded");
            }
            isWoken = true;
            return inFlight.size() < 20 && inFlight.add(parcel);
        }

        @Override
        public void close() {}
    }

    private final class Appender implements Publisher {
        private final List<CompletableFuture<Void>> appends = new ArrayList<>();

        @Override
        public CompletionStage<Void> append(Feed target, Message message) {
            if (failsToStore.getAsBoolean()) {
                return CompletableFuture.failedFuture(new IllegalStateException("no quorum"));
            }
            ((ModelFeed) target).add(message.withNumber(++number));
            CompletableFuture<Void> append = storeConfirmation.copy();
            appends.add(append);
            return append;
        }

        @Override
        public CompletionStage<Void> publish(Message message, Duration delay) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<Void> publishOnce(Message message, Duration delay, CompletionStage<?> recorded) {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean isBusy() {
            return false;
        }

        @Override
        public void close() {
            appends.forEach(append -> append.completeExceptionally(new IllegalStateException("closed")));
        }
    }
}
