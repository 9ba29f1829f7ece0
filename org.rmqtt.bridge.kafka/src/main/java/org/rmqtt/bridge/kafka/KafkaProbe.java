package org.rmqtt.bridge.kafka;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.common.errors.RetriableException;
import org.rmqtt.bridge.Words;

/** Asks the cluster every few seconds whether it is there, since producers and consumers wait for it in silence. */
final class KafkaProbe {
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final String SILENT = "no server of Kafka answers at that address";

    private final Admin admin;
    private final int millis;
    private Future<?> asked;
    private long askedNanos;
    private String trouble = "";

    KafkaProbe(ClientProperties properties, Duration timeout) {
        admin = Admin.create(properties.only(AdminClientConfig.configNames()));
        millis = (int) timeout.toMillis();
        ask();
    }

    private void ask() {
        askedNanos = System.nanoTime();
        asked = admin.describeCluster(new DescribeClusterOptions().timeoutMs(millis))
                .nodes();
    }

    /** Waits for the answer. */
    void await() throws IOException, InterruptedException {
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
