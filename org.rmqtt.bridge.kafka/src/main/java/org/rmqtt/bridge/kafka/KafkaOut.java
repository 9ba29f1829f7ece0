package org.rmqtt.bridge.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.rmqtt.api.config.ConfigValues;
import org.rmqtt.bridge.Inlet;
import org.rmqtt.bridge.Labels;
import org.rmqtt.bridge.Link;
import org.rmqtt.bridge.Parcel;
import org.rmqtt.bridge.Site;
import org.rmqtt.bridge.Words;
import org.rmqtt.bridge.settings.Placeholders;

/** An idempotent producer that never gives up, so that an outage of Kafka repeats and reorders nothing. */
final class KafkaOut implements Link {
    private static final Pattern LEGAL = Pattern.compile("(?!\\.{1,2}$)[a-zA-Z0-9._-]{1,249}");
    /** For so long Kafka must say that there is no such topic, and ten times as long it is believed. */
    private static final long UNKNOWN_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final int MOST_UNKNOWN = 1024;

    private record Entry(Placeholders topic, Placeholders key, Integer partition, Labels labels, boolean withTimes) {}

    private final Site site;
    private final List<Entry> entries;
    private final Map<String, Long> unknownSince = new HashMap<>();
    private final Thread thread = Thread.currentThread();
    private boolean hasWarned;
    private KafkaProbe probe;
    private ClientProperties properties;
    private KafkaProducer<byte[], byte[]> producer;
    private Inlet inlet;
    private String lastLegal = "-";
    /** Why the producer has not even taken the last record. */
    private Exception refusal;

    private String hindrance = "";

    KafkaOut(Site site) {
        this.site = site;
        entries = site.settings().entries().stream()
                .map(entry -> new Entry(
                        new Placeholders(entry.text("remote.topic")),
                        entry.text("remote.key").equals("none") ? null : new Placeholders(entry.text("remote.key")),
                        entry.number("remote.partition") < 0 ? null : entry.number("remote.partition"),
                        new Labels(entry),
                        entry.flag("remote.forward_all_publish")))
                .toList();
    }

    @Override
    public void open() throws Exception {
        properties = ClientProperties.of(site);
        long millis = ConfigValues.parseWhole(properties
                .only(Set.of(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG))
                .getOrDefault(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, 0)
                .toString());
        probe = new KafkaProbe(
                properties,
                millis > 0 && millis < site.timeout().toMillis() ? Duration.ofMillis(millis) : site.timeout());
        probe.await();
    }

    @Override
    public void begin() {
        if (!hasWarned) {
            hasWarned = true;
            properties.warn(site, ProducerConfig.configNames());
        }
        Map<String, Object> config = properties.only(ProducerConfig.configNames());
        config.put(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, Integer.MAX_VALUE);
        config.put(ProducerConfig.RETRIES_CONFIG, Integer.MAX_VALUE);
        config.put(ProducerConfig.MAX_BLOCK_MS_CONFIG, 500);
        config.putIfAbsent(ProducerConfig.BATCH_SIZE_CONFIG, 128 * 1024);
        config.putIfAbsent(ProducerConfig.LINGER_MS_CONFIG, 1);
        if (!config.getOrDefault(ProducerConfig.ACKS_CONFIG, "all").toString().matches("all|-1")
                || "false".equals(config.get(ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG))) {
            // without idempotence only this keeps the order
            config.putIfAbsent(ProducerConfig.MAX_IN_FLIGHT_REQUESTS_PER_CONNECTION, 1);
        }
        inlet = site.inlet();
        hindrance = "";
        producer = new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer());
    }

    @Override
    public boolean send(Parcel parcel) throws Exception {
        Entry entry = entries.get(parcel.route());
        String topic = entry.topic.fill(parcel::value).replace('/', '-');
        check(topic);
        ProducerRecord<byte[], byte[]> record = new ProducerRecord<>(
                topic,
                entry.partition,
                entry.key == null ? null : entry.key.fill(parcel::value).getBytes(UTF_8),
                parcel.payload());
        Headers headers = record.headers();
        entry.labels.of(parcel, (name, value) -> headers.add(name, value.getBytes(UTF_8)));
        if (entry.withTimes) {
            headers.add("ts", Long.toString(parcel.message().createdMillis()).getBytes(UTF_8));
            headers.add("time", Long.toString(System.currentTimeMillis()).getBytes(UTF_8));
        }
        Inlet its = inlet;
        refusal = null;
        producer.send(record, (stored, failure) -> {
            if (failure == null) {
                parcel.delivered();
            } else if (isForGood(failure, entry)) {
                parcel.refused(Words.of(failure));
            } else if (Thread.currentThread() == thread) {
                refusal = failure;
            } else {
                its.fail(failure);
            }
        });
        return isTaken(entry, topic);
    }

    private void check(String topic) {
        if (!topic.equals(lastLegal) && !LEGAL.matcher(topic).matches()) {
            throw new IllegalArgumentException("Kafka takes no topic of the name " + topic);
        }
        lastLegal = topic;
        long nanos = unknownSince.containsKey(topic) ? System.nanoTime() - unknownSince.get(topic) : 0;
        if (nanos > 10 * UNKNOWN_NANOS) {
            unknownSince.remove(topic);
        } else if (nanos > UNKNOWN_NANOS) {
            hindrance = "";
            throw new IllegalArgumentException("Kafka has no topic " + topic);
        }
    }

    /** A topic that the file names is waited for; one that a publisher has made up must not stop the others. */
    private static boolean isForGood(Exception failure, Entry entry) {
        return failure instanceof RecordTooLargeException
                || failure instanceof InvalidRecordException
                || !entry.topic.names().isEmpty()
                        && (failure instanceof InvalidTopicException || failure instanceof TopicAuthorizationException);
    }

    private boolean isTaken(Entry entry, String topic) throws Exception {
        if (refusal != null && !(refusal instanceof RetriableException)) {
            throw refusal;
        }
        boolean isUnknown = refusal != null
                && refusal.getCause() instanceof UnknownTopicOrPartitionException
                && probe.trouble().isEmpty();
        hindrance = isUnknown ? "Kafka has no topic " + topic : "";
        if (isUnknown && !entry.topic.names().isEmpty()) {
            if (unknownSince.size() >= MOST_UNKNOWN) {
                unknownSince.clear();
            }
            unknownSince.putIfAbsent(topic, System.nanoTime());
        } else {
            unknownSince.remove(topic);
        }
        return refusal == null;
    }

    @Override
    public String trouble() throws InterruptedException {
        return hindrance.isEmpty() ? probe.trouble() : hindrance;
    }

    @Override
    public boolean repeatsItself() {
        return true;
    }

    @Override
    public void close() {
        if (producer != null) {
            producer.close(Duration.ZERO);
            producer = null;
        }
        if (probe != null) {
            probe.close();
            probe = null;
        }
    }
}
