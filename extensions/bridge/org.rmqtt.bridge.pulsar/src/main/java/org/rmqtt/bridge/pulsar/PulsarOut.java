package org.rmqtt.bridge.pulsar;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.pulsar.client.api.BatcherBuilder;
import org.apache.pulsar.client.api.CompressionType;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.ProducerAccessMode;
import org.apache.pulsar.client.api.TypedMessageBuilder;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.time.BrokerTime;
import org.rmqtt.bridge.BatchSplitter;
import org.rmqtt.bridge.Inlet;
import org.rmqtt.bridge.Labels;
import org.rmqtt.bridge.Parcel;
import org.rmqtt.bridge.RejectedException;
import org.rmqtt.bridge.Site;
import org.rmqtt.bridge.UnavailableException;
import org.rmqtt.bridge.Words;
import org.rmqtt.bridge.settings.Placeholders;

/** A producer for each entry and topic. */
final class PulsarOut extends PulsarLink {
    private static final int MOST_PRODUCERS = 1024;
    private static final Pattern UNFIT = Pattern.compile("[^\\w=.-]");
    private static final List<ProducerAccessMode> MODES = List.of(
            ProducerAccessMode.Shared,
            ProducerAccessMode.Exclusive,
            ProducerAccessMode.WaitForExclusive,
            ProducerAccessMode.ExclusiveWithFencing);

    private record Entry(Table table, Placeholders topic, Placeholders key, String ordering, Labels labels) {}

    private record Target(int entry, String topic) {}

    private final List<Entry> entries;
    /** The one that was not used for the longest time first. */
    private final Map<Target, Producer<byte[]>> producers = new LinkedHashMap<>(16, 0.75f, true);

    /** Producers whose topic has been closed to them. Any thread adds. */
    private final Queue<Producer<byte[]>> failed = new ConcurrentLinkedQueue<>();

    private BatchSplitter splitter;

    PulsarOut(Site site) {
        super(site);
        entries = site.settings().tables("entries").stream()
                .map(entry -> new Entry(
                        entry,
                        new Placeholders(entry.text("remote.topic")),
                        entry.text("remote.partition_key").equals("none")
                                ? null
                                : new Placeholders(entry.text("remote.partition_key")),
                        entry.text(
                                entry.has("remote.ordering_key") ? "remote.ordering_key" : "remote.ordering_key.type"),
                        new Labels(entry)))
                .toList();
    }

    @Override
    String someTopic() {
        return entries.isEmpty() ? "rmqtt" : entries.get(0).topic.fill(name -> "rmqtt");
    }

    @Override
    public void begin() throws Exception {
        producers.clear();
        splitter = new BatchSplitter(site);
        for (int i = 0; i < entries.size(); i++) {
            if (entries.get(i).topic.names().isEmpty()) {
                producer(new Target(i, entries.get(i).table.text("remote.topic")));
            }
        }
    }

    private Producer<byte[]> producer(Target target) throws Exception {
        Producer<byte[]> producer = producers.get(target);
        if (producer != null) {
            return producer;
        }
        if (producers.size() >= MOST_PRODUCERS) {
            Producer<byte[]> oldest =
                    producers.remove(producers.keySet().iterator().next());
            await(oldest.flushAsync().thenCompose(flushed -> oldest.closeAsync()));
        }
        Entry entry = entries.get(target.entry);
        try {
            producer = await(client.newProducer()
                    .topic(target.topic)
                    .producerName(site.clientName("producer_name_prefix") + ":" + target.entry)
                    .sendTimeout(0, TimeUnit.SECONDS)
                    .batcherBuilder(BatcherBuilder.KEY_BASED)
                    .compressionType(CompressionType.valueOf(
                            entry.table.text("remote.options.compression").toUpperCase(Locale.ROOT)))
                    .accessMode(MODES.get(entry.table.number("remote.options.access_mode")))
                    .createAsync());
        } catch (ExecutionException e) {
            // a topic that the file names is waited for; one that a publisher has made up must not stop the others
            throw PulsarError.ofCreation(e) == PulsarError.TOPIC
                            && !entry.topic.names().isEmpty()
                    ? new RejectedException(Words.of(e))
                    : new UnavailableException(Words.of(e));
        }
        producers.put(target, producer);
        return producer;
    }

    @Override
    public boolean send(Parcel parcel) throws Exception {
        Entry entry = entries.get(parcel.route());
        String topic =
                entry.topic.fill(name -> UNFIT.matcher(parcel.value(name)).replaceAll("-"));
        splitter.send(topic, parcel, delivery -> send(parcel, topic, delivery));
        return true;
    }

    private void send(Parcel parcel, String topic, BatchSplitter.Delivery delivery) throws Exception {
        Entry entry = entries.get(parcel.route());
        Producer<byte[]> producer = producer(new Target(parcel.route(), topic));
        TypedMessageBuilder<byte[]> message = producer.newMessage()
                .value(parcel.payload())
                .eventTime(BrokerTime.toSystem(parcel.message().createdMillis()));
        entry.labels.of(parcel, message::property);
        if (entry.key != null) {
            message.key(entry.key.fill(parcel::value));
        }
        if (!entry.ordering.equals("none")) {
            message.orderingKey(orderingKey(entry, parcel).getBytes(UTF_8));
        }
        if (entry.table.has("remote.replicate_to")) {
            message.replicationClusters(entry.table.texts("remote.replicate_to"));
        }
        Inlet its = inlet;
        message.sendAsync().whenComplete((id, failure) -> {
            if (failure == null) {
                delivery.delivered();
            } else if (PulsarError.ofSend(failure) == PulsarError.MESSAGE) {
                delivery.batchRefused(Words.of(failure));
            } else if (PulsarError.ofSend(failure) == PulsarError.TOPIC
                    && !entry.topic.names().isEmpty()) {
                failed.add(producer);
                delivery.refused(Words.of(failure));
            } else {
                its.fail(PulsarError.isLimit(failure) ? new UnavailableException(Words.of(failure)) : failure);
            }
        });
    }

    @Override
    public void flush() throws Exception {
        for (Producer<byte[]> producer = failed.poll(); producer != null; producer = failed.poll()) {
            if (producers.values().remove(producer)) {
                producer.closeAsync();
            }
        }
        splitter.flush();
    }

    private static String orderingKey(Entry entry, Parcel parcel) {
        return switch (entry.ordering) {
            case "clientid" -> parcel.value("clientid");
            case "uuid" -> UUID.randomUUID().toString().replace("-", "");
            default ->
                ThreadLocalRandom.current()
                        .ints(entry.table.number("remote.ordering_key.len"), 'a', 'z' + 1)
                        .mapToObj(Character::toString)
                        .collect(Collectors.joining());
        };
    }

    @Override
    public String trouble() {
        return producers.values().stream().allMatch(Producer::isConnected) ? "" : LOST;
    }

    @Override
    public boolean repeatsItself() {
        return true;
    }
}
