package org.rmqtt.bridge.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.rmqtt.api.config.ConfigValues;
import org.rmqtt.api.config.Table;
import org.rmqtt.bridge.Arrival;
import org.rmqtt.bridge.Inlet;
import org.rmqtt.bridge.Link;
import org.rmqtt.bridge.Site;
import org.rmqtt.bridge.settings.Placeholders;

/** A consumer for each entry, which commits what the broker has. */
final class KafkaIn implements Link {
    private static final Duration POLL = Duration.ofMillis(200);
    private static final long POLL_BYTES = 16 << 20;

    private final Site site;
    private final long sinceMillis = System.currentTimeMillis();
    private final List<Source> sources = new ArrayList<>();
    private boolean hasWarned;
    private KafkaProbe probe;
    private ClientProperties properties;

    KafkaIn(Site site) {
        this.site = site;
    }

    @Override
    public void open() throws Exception {
        properties = ClientProperties.of(site);
        probe = new KafkaProbe(properties, site.timeout());
        probe.connect(site);
    }

    @Override
    public void begin() {
        if (!hasWarned) {
            hasWarned = true;
            properties.warn(site, ConsumerConfig.configNames());
        }
        for (Table entry : site.settings().tables("entries")) {
            Source source = new Source(entry, site.clientName("client_id_prefix") + ":" + sources.size());
            sources.add(source);
            source.begin();
        }
    }

    @Override
    public String trouble() throws InterruptedException {
        return probe.trouble();
    }

    @Override
    public void close() {
        List<Source> ending = List.copyOf(sources);
        sources.clear();
        if (probe != null) {
            probe.close();
            probe = null;
        }
        ending.forEach(source -> source.consumer.close(CloseOptions.timeout(Duration.ofSeconds(1))));
    }

    private final class Source implements ConsumerRebalanceListener {
        final KafkaConsumer<byte[], byte[]> consumer;
        private final Table entry;
        private final String clientId;
        private final Placeholders topic;
        private final Inlet inlet = site.inlet();
        private final boolean resetsAsTold;
        private final PollBudget budget = new PollBudget(POLL_BYTES);
        private final long recommitNanos;
        private long recommittedNanos = System.nanoTime();
        /** Where it has got to, as long as Kafka has not taken note of that. */
        private final Map<TopicPartition, OffsetAndMetadata> uncommitted = new HashMap<>();

        Source(Table entry, String clientId) {
            this.entry = entry;
            this.clientId = clientId;
            topic = new Placeholders(entry.text("local.topic"));
            Map<String, Object> config = properties.only(ConsumerConfig.configNames());
            config.put(ConsumerConfig.CLIENT_ID_CONFIG, clientId);
            config.put(ConsumerConfig.GROUP_ID_CONFIG, entry.text("remote.group_id"));
            config.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, false);
            config.putIfAbsent(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_committed");
            config.putIfAbsent(ConsumerConfig.FETCH_MAX_BYTES_CONFIG, 8 << 20);
            config.putIfAbsent(ConsumerConfig.MAX_POLL_RECORDS_CONFIG, 1000);
            if (!config.containsKey(ConsumerConfig.GROUP_PROTOCOL_CONFIG)) {
                // so long the partitions of a node that has died are not read
                config.putIfAbsent(ConsumerConfig.SESSION_TIMEOUT_MS_CONFIG, 10_000);
            }
            resetsAsTold = config.putIfAbsent(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "earliest") != null;
            recommitNanos = TimeUnit.MILLISECONDS.toNanos(
                    ConfigValues.parseWhole(config.getOrDefault(ConsumerConfig.AUTO_COMMIT_INTERVAL_MS_CONFIG, 60_000)
                            .toString()));
            consumer = new KafkaConsumer<>(config, new ByteArrayDeserializer(), budget);
        }

        void begin() {
            String name = entry.text("remote.topic");
            int first = entry.number("remote.start_partition");
            if (first >= 0) {
                consumer.assign(IntStream.rangeClosed(first, Math.max(first, entry.number("remote.stop_partition")))
                        .mapToObj(partition -> new TopicPartition(name, partition))
                        .toList());
                onPartitionsAssigned(consumer.assignment());
            } else if (name.startsWith("^")) {
                consumer.subscribe(Pattern.compile(name + ".*"), this);
            } else {
                consumer.subscribe(List.of(name), this);
            }
            inlet.keepReading(this::read);
        }

        /** {@code remote.offset} counts for a group that has never read a partition, or each start would repeat or skip. */
        @Override
        public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
            Map<TopicPartition, OffsetAndMetadata> committed = consumer.committed(Set.copyOf(partitions));
            for (TopicPartition partition : partitions) {
                OffsetAndMetadata there = committed.get(partition);
                OffsetAndMetadata here = uncommitted.remove(partition);
                if (here != null && (there == null || here.offset() > there.offset())) {
                    consumer.seek(partition, here);
                } else if (there == null) {
                    consumer.seek(partition, start(partition));
                } else {
                    continue;
                }
                uncommitted.put(partition, new OffsetAndMetadata(consumer.position(partition)));
            }
            uncommitted.keySet().retainAll(consumer.assignment());
            commit();
        }

        @Override
        public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
            // each batch is committed before the next poll
        }

        private long start(TopicPartition partition) {
            String offset = entry.text("remote.offset").toLowerCase(Locale.ROOT);
            long first = consumer.beginningOffsets(List.of(partition)).get(partition);
            long end = consumer.endOffsets(List.of(partition)).get(partition);
            return switch (offset) {
                case "beginning" -> first;
                case "end" -> end;
                case "stored", "invalid" ->
                    resetsAsTold
                            ? consumer.position(partition)
                            : Optional.ofNullable(consumer.offsetsForTimes(Map.of(partition, sinceMillis))
                                            .get(partition))
                                    .map(OffsetAndTimestamp::offset)
                                    .orElse(end);
                default -> Math.min(end, Math.max(first, Long.parseLong(offset) + (offset.startsWith("-") ? end : 0)));
            };
        }

        private void read() throws Exception {
            budget.reset();
            ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL);
            for (ConsumerRecord<byte[], byte[]> record : records) {
                Arrival arrival = inlet.arrival(record.topic(), record.value(), clientId);
                record.headers().forEach(header -> arrival.header(header.key(), text(header.value())));
                String key = text(record.key());
                arrival.header("_message_key", key);
                inlet.take(
                        arrival,
                        entry,
                        topic.fill(name ->
                                name.equals("kafka.key") ? Objects.requireNonNullElse(key, "") : arrival.value(name)));
            }
            inlet.taken().get();
            uncommitted.putAll(records.nextOffsets());
            if (System.nanoTime() - recommittedNanos >= recommitNanos) {
                recommit();
            }
            commit();
        }

        /** Kafka expires the offset of an assigned partition a week after its last commit, even while it is being read. */
        private void recommit() {
            recommittedNanos = System.nanoTime();
            for (TopicPartition partition : consumer.assignment()) {
                try {
                    uncommitted.putIfAbsent(
                            partition, new OffsetAndMetadata(consumer.position(partition, Duration.ZERO)));
                } catch (RetriableException e) {
                    // it has no position yet, so there is nothing to keep
                }
            }
        }

        private static String text(byte[] bytes) {
            return bytes == null ? null : new String(bytes, UTF_8);
        }

        private void commit() {
            try {
                if (!uncommitted.isEmpty()) {
                    consumer.commitSync(uncommitted, site.timeout());
                    uncommitted.clear();
                }
            } catch (RetriableException | RebalanceInProgressException | CommitFailedException e) {
                site.complain("offset commit failed and will be retried");
            }
        }
    }
}
