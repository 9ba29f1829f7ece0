package org.rmqtt.bridge.nats;

import io.nats.client.ConsumeOptions;
import io.nats.client.ConsumerContext;
import io.nats.client.IterableConsumer;
import io.nats.client.JetStreamApiException;
import io.nats.client.Message;
import io.nats.client.StreamContext;
import io.nats.client.Subscription;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.api.DeliverPolicy;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.rmqtt.api.config.Table;
import org.rmqtt.bridge.Arrival;
import org.rmqtt.bridge.Inlet;
import org.rmqtt.bridge.Site;
import org.rmqtt.bridge.settings.Placeholders;

/** Subscriptions, and durable consumers of JetStream, which are acknowledged when the broker has a message. */
final class NatsIn extends NatsLink {
    private static final Duration POLL = Duration.ofMillis(200);
    private static final Duration ACK_WAIT = Duration.ofSeconds(5);
    private static final int BATCH = 256;
    private static final int WAITING_MESSAGES = 262_144;
    private static final int WAITING_BYTES = 32 << 20;

    /** For each entry the last messages that the broker has got; they come again if an acknowledgement is late or lost. */
    private final Map<String, Set<String>> had = new HashMap<>();

    NatsIn(Site site) {
        super(site);
    }

    @Override
    public void begin() throws Exception {
        List<Table> entries = site.settings().tables("entries");
        for (int i = 0; i < entries.size(); i++) {
            Table entry = entries.get(i);
            Source source = new Source(
                    inlet,
                    entry,
                    new Placeholders(entry.text("local.topic")),
                    site.clientName("consumer_name_prefix") + ":" + i);
            inlet.keepReading(entry.has("remote.durable") ? durable(source) : plain(source));
        }
        roundTrip(connection);
    }

    @Override
    public String trouble() throws IOException {
        String trouble = super.trouble();
        return said.contains("Permissions Violation") ? said : trouble;
    }

    private record Source(Inlet inlet, Table entry, Placeholders topic, String clientId) {
        void take(Message message) throws InterruptedException, ExecutionException {
            Arrival arrival = inlet.arrival(message.getSubject(), message.getData(), clientId);
            if (message.hasHeaders()) {
                message.getHeaders()
                        .forEach((name, values) -> values.forEach(
                                value -> arrival.header(SafeFrames.decode(name), SafeFrames.decode(value))));
            }
            inlet.take(
                    arrival,
                    entry,
                    topic.fill(name -> name.equals("remote.path") ? swap(message.getSubject()) : arrival.value(name)));
        }
    }

    /** Without JetStream nobody waits for a slow reader, so what does not fit in is dropped. */
    private Inlet.Reader plain(Source source) {
        String subject = source.entry.text("remote.topic");
        Subscription subscription = source.entry.has("remote.group")
                ? connection.subscribe(subject, source.entry.text("remote.group"))
                : connection.subscribe(subject);
        subscription.setPendingLimits(WAITING_MESSAGES, WAITING_BYTES);
        AtomicLong dropped = new AtomicLong();
        return () -> {
            Message message = subscription.nextMessage(POLL);
            if (message != null) {
                source.take(message);
            }
            long all = subscription.getDroppedCount();
            site.dropped(all - dropped.getAndSet(all));
        };
    }

    private Inlet.Reader durable(Source source) throws IOException, JetStreamApiException, InterruptedException {
        ConsumerContext consumer = consumer(source.entry);
        ConsumerInfo info = consumer.getConsumerInfo();
        if (info.getNumAckPending() > 0 && !source.entry.has("remote.group")) {
            // what the reader before has not acknowledged comes first only when its time is up
            Thread.sleep(
                    info.getConsumerConfiguration().getAckWait().plusSeconds(1).toMillis());
        }
        ConsumeOptions options = consumeOptions(info.getConsumerConfiguration(), connection.getMaxPayload());
        int ahead = options.getBatchSize();
        IterableConsumer messages = consumer.iterate(options);
        Set<String> known = had.computeIfAbsent(source.clientId, any -> new LinkedHashSet<>());
        io.nats.client.Connection its = connection;
        return () -> {
            if (read(messages, ahead, source, known)) {
                roundTrip(its);
            }
        };
    }

    /** The server rejects a request that exceeds a limit of the consumer. */
    static ConsumeOptions consumeOptions(ConsumerConfiguration consumer, long maxPayload) {
        long batch = Math.min(
                consumer.getMaxBatch() > 0 ? consumer.getMaxBatch() : BATCH, Site.maxFrameBytes() / maxPayload);
        long maxMillis =
                consumer.getMaxExpires() == null ? 0 : consumer.getMaxExpires().toMillis();
        long millis = maxMillis > 0 ? Math.max(ConsumeOptions.MIN_EXPIRES_MILLS, maxMillis) : Long.MAX_VALUE;
        return ConsumeOptions.builder()
                .batchSize((int) Math.max(1, Math.min(BATCH, batch)))
                .expiresIn(Math.min(ConsumeOptions.DEFAULT_EXPIRES_IN_MILLIS, millis))
                .raiseStatusWarnings()
                .build();
    }

    private ConsumerContext consumer(Table entry) throws IOException, JetStreamApiException {
        String subject = entry.text("remote.topic");
        String name = entry.text("remote.durable");
        List<String> streams = connection.jetStreamManagement(jetStream()).getStreamNames(subject);
        if (streams.size() != 1) {
            throw new IOException(
                    (streams.isEmpty() ? "no" : "more than one") + " JetStream stream matches the subject " + subject);
        }
        StreamContext stream = connection.getStreamContext(streams.get(0), jetStream());
        if (stream.getConsumerNames().contains(name)) {
            return stream.getConsumerContext(name);
        }
        return stream.createOrUpdateConsumer(ConsumerConfiguration.builder()
                .durable(name)
                .filterSubject(subject)
                .ackPolicy(AckPolicy.Explicit)
                .ackWait(ACK_WAIT)
                .deliverPolicy(
                        entry.text("remote.initial_position").equals("earliest")
                                ? DeliverPolicy.All
                                : DeliverPolicy.New)
                .build());
    }

    private static boolean read(IterableConsumer messages, int most, Source source, Set<String> known)
            throws Exception {
        Map<String, Message> batch = new LinkedHashMap<>();
        for (Message next = messages.nextMessage(POLL);
                next != null;
                next = batch.size() < most ? messages.nextMessage(1) : null) {
            String id = next.metaData().streamSequence() + " "
                    + next.metaData().timestamp().getNano();
            if (batch.put(id, next) == null && !known.contains(id)) {
                source.take(next);
            }
        }
        source.inlet.taken().get();
        known.addAll(batch.keySet());
        while (known.size() > 16 * BATCH) {
            known.remove(known.iterator().next());
        }
        batch.values().forEach(Message::ack);
        return !batch.isEmpty();
    }
}
