package org.rmqtt.bridge.pulsar;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.ConsumerBuilder;
import org.apache.pulsar.client.api.DeadLetterPolicy;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.client.api.RegexSubscriptionMode;
import org.apache.pulsar.client.api.SubscriptionInitialPosition;
import org.apache.pulsar.client.api.SubscriptionMode;
import org.apache.pulsar.client.api.SubscriptionType;
import org.rmqtt.api.config.Table;
import org.rmqtt.bridge.Arrival;
import org.rmqtt.bridge.Inlet;
import org.rmqtt.bridge.Site;

/** A consumer for each entry, which acknowledges what the broker has. */
final class PulsarIn extends PulsarLink {
    private static final int POLL_MILLIS = 200;
    private static final int BATCH = 500;
    private static final int BURST_MESSAGES = 131_072;
    private static final int BURST_BYTES = 32 << 20;

    private final List<Consumer<byte[]>> consumers = new ArrayList<>();

    PulsarIn(Site site) {
        super(site);
    }

    private static List<String> topics(Table entry) {
        return Stream.of("remote.topic", "remote.topics")
                .flatMap(key -> entry.texts(key).stream())
                .distinct()
                .toList();
    }

    @Override
    String someTopic() {
        return site.settings().tables("entries").stream()
                .flatMap(entry -> topics(entry).stream())
                .findFirst()
                .orElse("rmqtt");
    }

    @Override
    public void begin() throws Exception {
        consumers.clear();
        List<Table> entries = site.settings().tables("entries");
        for (int i = 0; i < entries.size(); i++) {
            Table entry = entries.get(i);
            List<String> named = topics(entry);
            if (entry.has("remote.topic_regex")) {
                Pattern pattern = pattern(entry);
                named = named.stream()
                        .filter(topic -> !pattern.matcher(
                                        topic.contains("/") ? topic : "persistent://public/default/" + topic)
                                .matches())
                        .toList();
                consume(
                        entry,
                        i,
                        pattern.pattern().startsWith("non-"),
                        client.newConsumer()
                                .topicsPattern(pattern)
                                .subscriptionTopicsMode(
                                        pattern.pattern().startsWith("non-")
                                                ? RegexSubscriptionMode.NonPersistentOnly
                                                : RegexSubscriptionMode.PersistentOnly)
                                .patternAutoDiscoveryPeriod(
                                        (int) entry.duration("remote.topic_refresh_interval")
                                                .toSeconds(),
                                        TimeUnit.SECONDS));
            }
            Map<Boolean, List<String>> kinds =
                    named.stream().collect(Collectors.groupingBy(topic -> topic.startsWith("non-persistent://")));
            for (Map.Entry<Boolean, List<String>> kind : kinds.entrySet()) {
                consume(entry, i, kind.getKey(), client.newConsumer().topics(kind.getValue()));
            }
        }
    }

    /** RMQTT looks for it anywhere in a name; the Java client wants the namespace first, and all to match. */
    private static Pattern pattern(Table entry) {
        String regex = entry.text("remote.topic_regex").replaceFirst("^\\^", "");
        return Pattern.compile((regex.contains("://")
                        ? regex
                        : "persistent://" + entry.text("remote.lookup_namespace") + "/.*(?:" + regex + ")")
                + ".*");
    }

    private void consume(Table entry, int index, boolean isNonPersistent, ConsumerBuilder<byte[]> builder)
            throws Exception {
        String name = site.clientName("consumer_name_prefix") + ":" + index;
        builder.consumerName(name)
                .subscriptionName(
                        entry.has("remote.subscription")
                                ? entry.text("remote.subscription")
                                : name.replaceFirst(
                                        ":ingress:\\d+:(\\d+)$",
                                        site.settings().flag("on_every_node") ? "$0" : ":ingress:$1"))
                .subscriptionType(Arrays.stream(SubscriptionType.values())
                        .filter(type -> type.name().equalsIgnoreCase(entry.text("remote.subscription_type")))
                        .findFirst()
                        .orElseThrow())
                .subscriptionMode(
                        entry.flag("remote.options.durable") ? SubscriptionMode.Durable : SubscriptionMode.NonDurable)
                .subscriptionInitialPosition(
                        entry.text("remote.options.initial_position").equals("earliest")
                                ? SubscriptionInitialPosition.Earliest
                                : SubscriptionInitialPosition.Latest)
                .receiverQueueSize(entry.number("remote.batch_size"))
                .autoScaledReceiverQueueSizeEnabled(true)
                .priorityLevel(entry.number("remote.options.priority_level"))
                .readCompacted(entry.flag("remote.options.read_compacted"))
                .negativeAckRedeliveryDelay(1, TimeUnit.SECONDS);
        entry.below("remote.options.metadata").forEach(builder::property);
        if (entry.has("remote.unacked_message_resend_delay")) {
            builder.ackTimeout(
                    entry.duration("remote.unacked_message_resend_delay").toMillis(), TimeUnit.MILLISECONDS);
        }
        // Pulsar has dead letters for these kinds of subscriptions only
        boolean givesBack = entry.has("remote.dead_letter_policy.dead_letter_topic")
                && entry.text("remote.subscription_type").endsWith("shared");
        if (givesBack) {
            builder.deadLetterPolicy(DeadLetterPolicy.builder()
                    .deadLetterTopic(entry.text("remote.dead_letter_policy.dead_letter_topic"))
                    .maxRedeliverCount(entry.number("remote.dead_letter_policy.max_redeliver_count"))
                    .build());
        }
        BurstBuffer<Message<byte[]>> burst = isNonPersistent ? buffer(builder) : null;
        Consumer<byte[]> consumer = await(builder.subscribeAsync());
        consumers.add(consumer);
        Receiver receiver = isNonPersistent ? burst::poll : millis -> consumer.receive(millis, TimeUnit.MILLISECONDS);
        inlet.keepReading(new Source(consumer, receiver, inlet, new LocalCopies(entry), name, givesBack)::read);
    }

    /** The server drops a non-persistent message for which the consumer has not asked in advance, so it asks for many and never waits. */
    private BurstBuffer<Message<byte[]>> buffer(ConsumerBuilder<byte[]> builder) {
        BurstBuffer<Message<byte[]>> burst = new BurstBuffer<>(BURST_MESSAGES, BURST_BYTES);
        builder.autoScaledReceiverQueueSizeEnabled(false)
                .receiverQueueSize(BURST_MESSAGES)
                .maxTotalReceiverQueueSizeAcrossPartitions(BURST_MESSAGES)
                .messageListener((consumer, message) -> {
                    if (!burst.offer(message, message.size())) {
                        site.dropped(1);
                    }
                });
        return burst;
    }

    private interface Receiver {
        Message<byte[]> receive(int millis) throws PulsarClientException, InterruptedException;
    }

    private record Source(
            Consumer<byte[]> consumer,
            Receiver receiver,
            Inlet inlet,
            LocalCopies copies,
            String name,
            boolean givesBack) {
        void read() throws Exception {
            List<MessageId> taken = new ArrayList<>();
            for (int i = 0; i < BATCH; i++) {
                Message<byte[]> message = receiver.receive(i == 0 ? POLL_MILLIS : 1);
                if (message == null) {
                    break;
                }
                if (take(message)) {
                    taken.add(message.getMessageId());
                } else {
                    consumer.negativeAcknowledge(message);
                }
            }
            inlet.taken().get();
            // what a lost connection does not take comes again
            taken.forEach(consumer::acknowledgeAsync);
        }

        private boolean take(Message<byte[]> message) throws InterruptedException, ExecutionException {
            Arrival arrival = inlet.arrival(message.getTopicName(), message.getData(), name);
            message.getProperties().forEach(arrival::header);
            try {
                copies.publish(arrival, inlet);
            } catch (IllegalArgumentException e) {
                if (givesBack) {
                    return false;
                }
                inlet.refuse(arrival, e.getMessage());
            }
            inlet.awaitRoom();
            return true;
        }
    }

    @Override
    public String trouble() {
        return consumers.stream().allMatch(Consumer::isConnected) ? "" : LOST;
    }
}
