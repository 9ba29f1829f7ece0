package org.rmqtt.bridge.kafka;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.rmqtt.bridge.BatchSplitter.Delivery;
import org.rmqtt.bridge.Inlet;
import org.rmqtt.bridge.MissingDestinations;
import org.rmqtt.bridge.Site;
import org.rmqtt.bridge.Words;

/**
 * Hands records to a producer that does not block. Records for a topic that is not available wait here, in order and within the
 * bridge's window, while those for other topics go on. Confined to the thread of the bridge.
 */
final class TopicSender {
    private static final Executor SOON = CompletableFuture.delayedExecutor(10, TimeUnit.MILLISECONDS, Runnable::run);
    private static final long EAGER_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The topic of a templated record depends on the message, so a publisher may have made it up. */
    record Outgoing(Delivery delivery, ProducerRecord<byte[], byte[]> record, boolean isTemplated) {}

    private static final class Waiting {
        final Deque<Outgoing> records = new ArrayDeque<>();
        final long sinceNanos = System.nanoTime();
        CompletableFuture<Throwable> creationError;
        String trouble = "";
    }

    private final Site site;
    private final Inlet inlet;
    private final Producer<byte[], byte[]> producer;
    private final KafkaProbe probe;
    private final MissingDestinations missing;
    private final Thread thread = Thread.currentThread();
    private final Map<String, Waiting> waiting = new LinkedHashMap<>();
    private final AtomicBoolean isWakeDue = new AtomicBoolean();

    /** Why the producer did not take the last record. */
    private Exception rejection;

    TopicSender(Site site, Producer<byte[], byte[]> producer, KafkaProbe probe, MissingDestinations missing) {
        this.site = site;
        this.inlet = site.inlet();
        this.producer = producer;
        this.probe = probe;
        this.missing = missing;
    }

    void send(Outgoing outgoing) throws Exception {
        String topic = outgoing.record.topic();
        if (waiting.containsKey(topic) || !offer(outgoing)) {
            waiting.computeIfAbsent(topic, any -> new Waiting()).records.add(outgoing);
        }
    }

    /** Tries the waiting records again. */
    void retry() throws Exception {
        for (Iterator<Waiting> topics = waiting.values().iterator(); topics.hasNext(); ) {
            Waiting topic = topics.next();
            while (!topic.records.isEmpty()
                    && (offer(topic.records.element()) || refuse(topic, topic.records.element()))) {
                Outgoing done = topic.records.remove();
                if (rejection == null) {
                    missing.found(destination(done));
                }
            }
            if (topic.records.isEmpty()) {
                topics.remove();
            } else if ((System.nanoTime() - topic.sinceNanos < EAGER_NANOS
                            || KafkaError.of(rejection) == KafkaError.BUFFER_FULL)
                    && isWakeDue.compareAndSet(false, true)) {
                SOON.execute(() -> {
                    isWakeDue.set(false);
                    site.wake();
                });
            }
        }
    }

    private static String destination(Outgoing outgoing) {
        Integer partition = outgoing.record.partition();
        return "topic " + outgoing.record.topic() + (partition == null ? "" : " with partition " + partition);
    }

    private boolean offer(Outgoing outgoing) throws Exception {
        rejection = null;
        producer.send(outgoing.record, (stored, failure) -> {
            KafkaError error = KafkaError.of(failure);
            if (failure == null) {
                outgoing.delivery.delivered();
            } else if (error == KafkaError.MESSAGE && Thread.currentThread() != thread) {
                // the server's response; the producer's own checks concern one record, and fail on the calling thread
                outgoing.delivery.batchRefused(Words.of(failure));
            } else if (error == KafkaError.MESSAGE || error == KafkaError.TOPIC && outgoing.isTemplated) {
                outgoing.delivery.refused(Words.of(failure));
            } else if (Thread.currentThread() == thread) {
                rejection = failure;
            } else {
                inlet.fail(failure);
            }
        });
        if (rejection != null && KafkaError.of(rejection) == KafkaError.OTHER) {
            throw rejection;
        }
        return rejection == null;
    }

    /** Refuses a record that the producer did not take if waiting is of no use, and tells whether it did. */
    private boolean refuse(Waiting topic, Outgoing outgoing) throws InterruptedException {
        KafkaError error = KafkaError.of(rejection);
        if (error == KafkaError.TOPIC) {
            topic.trouble = Words.of(rejection);
        }
        if (error != KafkaError.MISSING || !probe.trouble().isEmpty()) {
            return false;
        }
        if (topic.creationError == null) {
            topic.creationError = probe.creationError(outgoing.record.topic());
        }
        Throwable impossible = topic.creationError.getNow(null);
        String destination = destination(outgoing);
        missing.missed(destination);
        String why = "Kafka has no " + destination + (impossible == null ? "" : ": " + Words.of(impossible));
        if (outgoing.isTemplated && (impossible != null || missing.isOverdue(destination))) {
            outgoing.delivery.refused(why);
            return true;
        }
        topic.trouble = System.nanoTime() - topic.sinceNanos < EAGER_NANOS ? "" : why;
        return false;
    }

    /** Why records wait; empty if none has waited for long. */
    String trouble() {
        return waiting.values().stream()
                .map(topic -> topic.trouble)
                .filter(trouble -> !trouble.isEmpty())
                .findFirst()
                .orElse("");
    }
}
