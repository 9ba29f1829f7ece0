package org.rmqtt.bridge;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.feed.Feed;
import org.rmqtt.api.feed.Publisher;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.time.BrokerTime;

/** What one connection of a link says to the broker: messages, and that it has failed. Thread-safe. */
public final class Inlet {
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);
    private static final long FINISH_MILLIS = 2000;

    /** Reads some messages and acknowledges them; it returns after a moment if there are none. */
    @FunctionalInterface
    public interface Reader {
        /** Once. */
        void read() throws Exception;
    }

    private final Site site;
    private final long expirySeconds;
    private final ReservedTopics reserved;
    private final AtomicReference<Throwable> failure = new AtomicReference<>();
    private final List<Thread> readers = new CopyOnWriteArrayList<>();
    private final Map<String, Mapping> mappings = new ConcurrentHashMap<>();
    private volatile boolean isEnding;
    private Publisher publisher;
    private boolean isClosed;
    private CompletableFuture<Void> last = DONE;

    Inlet(Site site) {
        this.site = site;
        this.reserved = ReservedTopics.of(site.settings());
        boolean takesIn = site.settings().declares("expiry_interval");
        this.expirySeconds =
                takesIn ? site.settings().duration("expiry_interval").toSeconds() : 0;
    }

    /** The connection is of no use any more: the link is closed and opened again. */
    public void fail(Throwable cause) {
        if (failure.compareAndSet(null, cause)) {
            site.wake();
        }
    }

    boolean hasFailed() {
        return failure.get() != null;
    }

    void check() throws ExecutionException {
        if (hasFailed()) {
            throw new ExecutionException(failure.get());
        }
    }

    /** Lets a thread call a reader again and again; it has ended when the link is closed. */
    public void keepReading(Reader reader) {
        Thread thread = new Thread(
                () -> {
                    try {
                        while (!isEnding) {
                            reader.read();
                        }
                    } catch (Exception | LinkageError e) {
                        fail(e);
                    }
                },
                site.name() + "-" + readers.size());
        thread.setDaemon(true);
        readers.add(thread);
        thread.start();
    }

    /** A message of the other side, of which no more is known so far. */
    public Arrival arrival(String remoteTopic, byte[] payload, String clientId) {
        return new Arrival(
                remoteTopic,
                payload,
                new Origin(Origin.Kind.BRIDGE, site.runtime().nodeId(), clientId, null, null));
    }

    /** Publishes a message. One that cannot be one is refused, and one that has come back is left out. */
    public void take(Arrival arrival, String topic, QoS qos, boolean retain) {
        take(arrival, Mapping.NONE, topic, qos, retain);
    }

    /** Counts a message that is outside the bridge's topics. */
    public void countFiltered() {
        site.meters().add(Meters.Count.FILTERED, 1);
    }

    /** The compiled expressions of an entry. */
    public Mapping mapping(Table entry) {
        return mappings.computeIfAbsent(entry.path(), path -> Mapping.of(entry));
    }

    /** Publishes a message if an entry's expressions accept it. */
    public void take(Arrival arrival, Mapping mapping, String topic, QoS qos, boolean retain) {
        take(arrival, mapping, topic, qos, retain, UnaryOperator.identity());
    }

    /** The same, after a function has changed the message. It returns null for a message that is to be left out. */
    public void take(
            Arrival arrival, Mapping mapping, String topic, QoS qos, boolean retain, UnaryOperator<Message> change) {
        try {
            Message message = change.apply(arrival.message(topic, qos, retain, expirySeconds));
            if (message == null) {
                return;
            }
            if (Trail.isEcho(message) || site.trail().hasPassed(message)) {
                site.meters().add(Meters.Count.LOOPED, 1);
                return;
            }
            Map<String, Object> results =
                    mapping == Mapping.NONE ? Map.of() : mapping.evaluate(arrival.variables(message));
            if (results == null) {
                site.meters().add(Meters.Count.FILTERED, 1);
                return;
            }
            reserved.check(topic);
            Message reshaped = mapping.reshape(message, results);
            publish(site.options().marksLoops() ? site.trail().mark(reshaped) : reshaped, arrival)
                    .thenRun(() -> {
                        site.meters().add(Meters.Count.RECEIVED, 1);
                        site.meters().waited(message.createdMillis());
                    });
        } catch (IllegalArgumentException e) {
            refuse(new Rejection(arrival.raw(qos, retain), true, mapping.entry(), topic, Words.of(e)), arrival);
        }
    }

    /** Publishes as an entry says, or else as the headers do, or else with QoS 1; and waits if the broker is busy. */
    public void take(Arrival arrival, Table entry, String topic) throws InterruptedException, ExecutionException {
        if (arrival.payload().length > 0 || entry.flag("local.allow_empty_forward")) {
            take(
                    arrival,
                    mapping(entry),
                    topic,
                    entry.has("local.qos")
                            ? QoS.of(entry.number("local.qos"))
                            : arrival.qos().orElse(QoS.AT_LEAST_ONCE),
                    entry.has("local.retain")
                            ? entry.flag("local.retain")
                            : arrival.retain().orElse(false));
        }
        awaitRoom();
    }

    /** Publishes an outgoing message in this broker, unless it has had that topic before, and then settles its parcel. */
    public void republish(Parcel parcel, String topic, QoS qos, boolean retain) {
        reserved.check(parcel.message().topic(), topic);
        Message source = site.trail().mark(parcel.message());
        Origin from = source.origin();
        Message message = new Message(
                topic,
                parcel.payload(),
                qos,
                retain,
                source.properties(),
                new Origin(
                        Origin.Kind.SYSTEM,
                        site.runtime().nodeId(),
                        // it is a new message, which has not crossed a link
                        LinkIds.hasCrossed(from) ? site.name() : from.clientId(),
                        from.username(),
                        from.remoteAddress()),
                source.createdMillis());
        if (Trail.isEcho(message)) {
            parcel.looped();
        } else {
            publish(message, Duration.ZERO).thenRun(parcel::delivered);
        }
    }

    /** A message is of no use. */
    public void refuse(Arrival arrival, String why) {
        refuse(new Rejection(arrival.raw(QoS.AT_LEAST_ONCE, false), true, -1, "", why), arrival);
    }

    /** No entry matches a message that the other side has queued. It becomes a dead letter, whose retry goes to a {@link RetryRouter}. */
    public void refuseUnmatched(Arrival arrival, QoS qos, boolean retain) {
        refuse(new Rejection(arrival.raw(qos, retain), true, -1, "", Router.NO_ENTRY), arrival);
    }

    private void refuse(Rejection incoming, Arrival arrival) {
        site.meters().add(Meters.Count.REFUSED, 1);
        deadLetter(incoming, arrival.source());
    }

    /** Stores a dead letter with its {@linkplain Rejection#sourceOf source}, and publishes it to {@code dead_letter_topic}. */
    CompletionStage<Void> deadLetter(Rejection letter, String source) {
        Message message = letter.message();
        site.meters()
                .complain("a message on topic " + Words.line(message.topic()) + " cannot be delivered: "
                        + letter.reason());
        CompletableFuture<Void> done = site.deadLetters() == null ? DONE : append(site.deadLetters(), letter, source);
        String topic = site.settings().text("dead_letter_topic");
        return topic.isEmpty() || topic.equals(message.topic())
                ? done
                : publish(
                        letter.announcement(
                                topic,
                                site.name(),
                                site.trail().extend(message),
                                site.runtime().nodeId()),
                        Duration.ZERO);
    }

    /** Queues an outgoing dead letter again, or publishes an incoming one with the present expressions of its entry. */
    CompletionStage<Void> retry(Rejection letter, RetryRouter router) {
        if (!letter.isIncoming() && site.feed() != null) {
            return append(site.feed(), letter, "");
        }
        Message message = letter.message();
        Arrival arrival = new Arrival(message.topic(), message.payload(), message.origin());
        arrival.byMqtt(
                message.properties(),
                message.origin().username(),
                message.origin().remoteAddress());
        if (letter.localTopic().isEmpty()) {
            boolean isUnmatched = letter.isIncoming() && letter.entry() < 0;
            return isUnmatched && router.route(this, arrival, message) ? taken() : deadLetter(letter, "");
        }
        List<Table> entries = site.settings().tables("entries");
        boolean hasEntry = letter.entry() >= 0 && letter.entry() < entries.size();
        take(
                arrival,
                hasEntry ? mapping(entries.get(letter.entry())) : Mapping.NONE,
                letter.localTopic(),
                message.qos(),
                message.retain());
        return taken();
    }

    private CompletableFuture<Void> append(Feed feed, Rejection letter, String source) {
        return submit(to -> to.append(feed, letter.encode(site.runtime().nodeId(), BrokerTime.millis(), source)));
    }

    private CompletableFuture<Void> publish(Message message, Arrival arrival) {
        Arrival.Identity identity = arrival.identity();
        return identity == null || message.qos() != QoS.EXACTLY_ONCE
                ? publish(message, arrival.delay())
                : submit(to ->
                        to.publishOnce(message.withNumber(identity.number()), arrival.delay(), identity.recorded()));
    }

    private CompletableFuture<Void> publish(Message message, Duration delay) {
        return submit(to -> to.publish(message, delay));
    }

    private synchronized CompletableFuture<Void> submit(Function<Publisher, CompletionStage<Void>> action) {
        if (isClosed) {
            last = CompletableFuture.failedFuture(new IllegalStateException("the connection is closed"));
        } else {
            publisher = publisher == null ? site.runtime().publisher(site.name()) : publisher;
            last = action.apply(publisher).toCompletableFuture();
            last.exceptionally(cause -> {
                fail(cause);
                return null;
            });
        }
        return last;
    }

    /** Completes when the broker has, as PUBACK means it, all that was taken so far: then the other side may be told. */
    public synchronized CompletableFuture<Void> taken() {
        return last;
    }

    /** Whether no more should be read before {@link #taken} completes. */
    public synchronized boolean isBusy() {
        return publisher != null && publisher.isBusy();
    }

    /** Waits for that. */
    public void awaitRoom() throws InterruptedException, ExecutionException {
        if (isBusy()) {
            taken().get();
        }
    }

    /** Gives the readers a moment to acknowledge what they have. */
    void endReading() throws InterruptedException {
        isEnding = true;
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(FINISH_MILLIS);
        try {
            for (Thread reader : readers) {
                TimeUnit.NANOSECONDS.timedJoin(reader, deadline - System.nanoTime());
            }
        } finally {
            readers.forEach(Thread::interrupt);
        }
        for (Thread reader : readers) {
            reader.join(FINISH_MILLIS);
        }
    }

    synchronized void close() {
        isClosed = true;
        if (publisher != null) {
            publisher.close();
        }
    }
}
