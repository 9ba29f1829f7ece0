package org.rmqtt.bridge.kafka;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.RetriableException;
import org.rmqtt.bridge.Site;
import org.rmqtt.bridge.Words;

/** Asks the cluster every few seconds whether it is there, since producers and consumers wait for it in silence. */
final class KafkaProbe {
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long PROMPT_SECONDS = 2;
    private static final String SILENT = "cannot connect to Kafka: no broker responded before the timeout";

    private final Admin admin;
    private final int millis;
    private final boolean isTls;
    private Future<?> asked;
    private long askedNanos;
    private String trouble = "";

    KafkaProbe(ClientProperties properties, Duration timeout) {
        admin = Admin.create(properties.only(AdminClientConfig.configNames()));
        millis = (int) timeout.toMillis();
        isTls = properties.isTls();
        ask();
    }

    private void ask() {
        askedNanos = System.nanoTime();
        asked = admin.describeCluster(new DescribeClusterOptions().timeoutMs(millis))
                .nodes();
    }

    /** Waits for the first answer. */
    void connect(Site site) throws IOException, InterruptedException {
        try {
            asked.get(PROMPT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            if (!isTls) {
                site.checkForTls(ClientProperties.PORT, "set security.protocol to ssl or sasl_ssl in the properties");
            }
            await();
        }
    }

    /**
     * Asks whether a topic could be created, without creating it. Kafka reports a topic that it failed to create automatically as
     * merely unknown, for example {@code x.y} beside {@code x_y}.
     *
     * @return the reason why it cannot exist, or null
     */
    CompletableFuture<Throwable> creationError(String topic) {
        return admin.createTopics(
                        List.of(new NewTopic(topic, Optional.empty(), Optional.empty())),
                        new CreateTopicsOptions().validateOnly(true).timeoutMs(millis))
                .values()
                .get(topic)
                .toCompletionStage()
                .handle((created, failure) -> failure instanceof CompletionException ? failure.getCause() : failure)
                .thenApply(failure ->
                        KafkaError.of(failure) == KafkaError.TOPIC && !(failure instanceof AuthorizationException)
                                ? failure
                                : null)
                .toCompletableFuture();
    }

    private void await() throws IOException, InterruptedException {
        try {
            asked.get();
        } catch (ExecutionException e) {
            throw new IOException(e.getCause() instanceof RetriableException ? SILENT : Words.of(e));
        }
    }

    String trouble() throws InterruptedException {
        if (asked.isDone()) {
            try {
                await();
                trouble = "";
            } catch (IOException e) {
                trouble = e.getMessage();
            }
            if (System.nanoTime() - askedNanos > INTERVAL_NANOS) {
                ask();
            }
        }
        return trouble;
    }

    void close() {
        admin.close(Duration.ZERO);
    }
}
