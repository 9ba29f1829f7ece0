package org.rmqtt.sparkplug;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.feed.Feed;
import org.rmqtt.api.feed.FeedSettings;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.tenant.Tenant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Republishes each NBIRTH and DBIRTH as a retained certificate [tck-id-conformance-mqtt-aware-store]. Births come from a feed,
 * because an interceptor would also see those that the access rules deny. Thread-safe.
 */
final class BirthCertificates implements AutoCloseable {
    /** [tck-id-conformance-mqtt-aware-nbirth-mqtt-topic], [tck-id-conformance-mqtt-aware-dbirth-mqtt-topic] */
    static final String PREFIX = "$sparkplug/certificates/";

    private static final Logger LOG = LoggerFactory.getLogger(BirthCertificates.class);

    /** Each node reads its own births: they have QoS 0, so a cluster-wide queue would lose them in a failover. */
    private static final FeedSettings BIRTHS = new FeedSettings(
            Sparkplug.NAME,
            Stream.of("spBv1.0/+/NBIRTH/+", "spBv1.0/+/DBIRTH/+/+")
                    .flatMap(filter -> Stream.of(filter, Tenant.ROOT + "+/" + filter))
                    .collect(Collectors.toUnmodifiableSet()),
            Set.of(),
            1024,
            65_536,
            256L << 20,
            Duration.ofHours(1),
            true);

    private final BrokerRuntime runtime;
    private final Origin origin;
    private final LongAdder published = new LongAdder();
    private final LongAdder skipped = new LongAdder();
    private final Feed feed;

    BirthCertificates(BrokerRuntime runtime) {
        this.runtime = runtime;
        origin = new Origin(Origin.Kind.SYSTEM, runtime.nodeId(), Sparkplug.NAME, null, null);
        feed = runtime.feed(BIRTHS, this::republish);
        feed.ready().thenRun(() -> LOG.info("Retaining Sparkplug birth certificates under {}", PREFIX));
    }

    /** The feed's window bounds the certificates in flight. */
    private void republish(Feed.Batch batch) {
        CompletableFuture.allOf(batch.messages().stream().map(this::republish).toArray(CompletableFuture<?>[]::new))
                .whenComplete((done, failure) -> batch.acknowledge());
    }

    private CompletableFuture<?> republish(Message birth) {
        if (birth.payload().length == 0) {
            // a retained message without a payload would delete the certificate
            return skip(birth, "its payload is empty");
        }
        try {
            return runtime.publish(certificate(birth))
                    .whenComplete((hasSubscribers, failure) -> (failure == null ? published : skipped).increment())
                    .toCompletableFuture();
        } catch (IllegalArgumentException e) {
            return skip(birth, "its topic is too long for the prefix");
        }
    }

    /** [tck-id-conformance-mqtt-aware-nbirth-mqtt-retain], [tck-id-conformance-mqtt-aware-dbirth-mqtt-retain] */
    private Message certificate(Message birth) {
        return new Message(
                certificateTopic(birth.topic()),
                birth.payload(),
                birth.qos(),
                true,
                birth.properties().withExpiry(MessageProperties.NO_EXPIRY),
                origin,
                birth.createdMillis());
    }

    /** The certificate of a tenant's birth belongs to that tenant. */
    private static String certificateTopic(String birth) {
        Tenant tenant = Tenant.of(birth);
        String topic = tenant == null ? PREFIX + birth : tenant.mount(PREFIX + tenant.local(birth));
        if (topic == null) {
            throw new IllegalArgumentException("the topic is too long to mount");
        }
        return topic;
    }

    private CompletableFuture<?> skip(Message birth, String reason) {
        skipped.increment();
        LOG.debug("Skipped a Sparkplug birth of client {}: {}", birth.origin().clientId(), reason);
        return CompletableFuture.completedFuture(null);
    }

    long published() {
        return published.sum();
    }

    long dropped() {
        return skipped.sum() + feed.queue().dropped();
    }

    @Override
    public void close() {
        feed.close();
    }
}
