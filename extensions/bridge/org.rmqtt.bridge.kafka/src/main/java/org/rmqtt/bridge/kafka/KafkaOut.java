package org.rmqtt.bridge.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.rmqtt.api.config.ConfigValues;
import org.rmqtt.api.time.BrokerTime;
import org.rmqtt.bridge.BatchSplitter;
import org.rmqtt.bridge.Labels;
import org.rmqtt.bridge.Link;
import org.rmqtt.bridge.MissingDestinations;
import org.rmqtt.bridge.Parcel;
import org.rmqtt.bridge.Site;
import org.rmqtt.bridge.settings.Placeholders;

/** An idempotent producer that never gives up, so that an outage of Kafka repeats and reorders nothing. */
final class KafkaOut implements Link {
    private static final Pattern LEGAL = Pattern.compile("(?!\\.{1,2}$)[a-zA-Z0-9._-]{1,249}");

    private record Entry(Placeholders topic, Placeholders key, Integer partition, Labels labels, boolean withTimes) {}

    private final Site site;
    private final List<Entry> entries;
    private final MissingDestinations missing;
    private boolean hasWarned;
    private KafkaProbe probe;
    private ClientProperties properties;
    private KafkaProducer<byte[], byte[]> producer;
    private TopicSender sender;
    private BatchSplitter splitter;
    private String lastLegal = "-";

    KafkaOut(Site site) {
        this.site = site;
        missing = new MissingDestinations(site.timeout());
        entries = site.settings().tables("entries").stream()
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
        probe.connect(site);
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
        config.put(ProducerConfig.MAX_BLOCK_MS_CONFIG, 0);
        config.putIfAbsent(ProducerConfig.BATCH_SIZE_CONFIG, 128 * 1024);
        config.putIfAbsent(ProducerConfig.LINGER_MS_CONFIG, 1);
        // Idempotence does not order a producer's first batches for a partition. If the second one overtakes a retry of
        // the first, Kafka rejects that forever. A request's timeout also includes its wait behind others.
        config.putIfAbsent(ProducerConfig.MAX_IN_FLIGHT_REQUESTS_PER_CONNECTION, 1);

        producer = new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer());
        sender = new TopicSender(site, producer, probe, missing);
        splitter = new BatchSplitter(site);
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
            headers.add(
                    "ts",
                    Long.toString(BrokerTime.toSystem(parcel.message().createdMillis()))
                            .getBytes(UTF_8));
            headers.add("time", Long.toString(System.currentTimeMillis()).getBytes(UTF_8));
        }
        boolean isTemplated = !entry.topic.names().isEmpty();
        splitter.send(topic, parcel, delivery -> sender.send(new TopicSender.Outgoing(delivery, record, isTemplated)));
        return true;
    }

    @Override
    public void flush() throws Exception {
        splitter.flush();
        sender.retry();
    }

    private void check(String topic) {
        if (!topic.equals(lastLegal) && !LEGAL.matcher(topic).matches()) {
            throw new IllegalArgumentException("invalid Kafka topic name " + topic);
        }
        lastLegal = topic;
    }

    @Override
    public String trouble() throws InterruptedException {
        return probe.trouble().isEmpty() ? sender.trouble() : probe.trouble();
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
