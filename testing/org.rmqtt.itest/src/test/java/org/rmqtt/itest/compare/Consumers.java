package org.rmqtt.itest.compare;

import java.io.IOException;
import org.rmqtt.itest.fixture.Peer.Delivery;
import org.rmqtt.itest.fixture.Props;

/** The scripts of clients that differ in how they consume a backlog. */
final class Consumers {
    /** The time that a batching or slow consumer works in total. */
    private static final int WORK_MILLIS = 3000;

    private static final int RESTARTS = 6;

    /** Well below the window, so that a broker has seconds to replace a finished job. */
    private static final int WORKERS = 14;

    private static final int TIMED_JOBS = 18;
    private static final int JOB_MILLIS = 8000;
    private static final int SHORT_KEEP_ALIVE_SECONDS = 10;

    private Consumers() {}

    private static Connection subscribeAndFeed(Trial trial) throws IOException {
        int count = trial.workload.messages();
        trial.outcome.expect(count);
        Connection consumer = trial.connect("consumer");
        consumer.subscribe(trial.dataTopic(), trial.workload.qos());
        trial.spawn(same -> trial.publishAll(trial.connectLocally("publisher"), trial.dataTopic(), count));
        return consumer;
    }

    /** Collects a full batch, stores it, and only then acknowledges it. */
    static void batching(Trial trial) throws IOException, InterruptedException {
        Connection consumer = subscribeAndFeed(trial);
        while (trial.outcome.missing() > 0) {
            int size = Math.min(Connection.DEFAULT_WINDOW, trial.outcome.missing());
            consumer.awaitBuffered(size);
            consumer.work((long) WORK_MILLIS * size / trial.workload.messages());
            for (int i = 0; i < size; i++) {
                trial.count(consumer.take());
            }
        }
        trial.consumeRest(consumer);
    }

    /** Handles each message on the thread that reads the socket. */
    static void slow(Trial trial) throws IOException, InterruptedException {
        Connection consumer = subscribeAndFeed(trial);
        while (trial.outcome.missing() > 0) {
            Delivery message = consumer.receive();
            consumer.work(WORK_MILLIS / trial.workload.messages());
            trial.count(message);
            consumer.acknowledge(message);
        }
        trial.consumeRest(consumer);
    }

    /** Shuts down and crashes in turn, with messages in flight. Only a message that it has acknowledged can count as a duplicate. */
    static void restarted(Trial trial) throws IOException {
        Connection consumer = subscribeAndFeed(trial);
        for (int restart = 0; restart < RESTARTS; restart++) {
            for (int i = 0; i < trial.workload.messages() / (RESTARTS + 1); i++) {
                trial.count(consumer.take());
            }
            if (restart % 2 == 0) {
                consumer.disconnect();
            } else {
                consumer.roundTrip();
                trial.crash(consumer);
            }
            consumer = trial.connect("consumer");
        }
        trial.consumeRest(consumer);
    }

    /** A pool of workers finishes long jobs at even intervals, and should always have a job for each worker. */
    static void parallel(Trial trial) throws IOException, InterruptedException {
        int count = trial.workload.messages();
        trial.outcome.expect(count);
        Connection subscriber = trial.connectLocally("consumer");
        subscriber.subscribe(trial.dataTopic(), trial.workload.qos());
        subscriber.disconnect();
        trial.publishAll(trial.connectLocally("publisher"), trial.dataTopic(), count);

        Connection consumer = trial.connect(
                "consumer",
                SHORT_KEEP_ALIVE_SECONDS,
                Props.none().number(Props.RECEIVE_MAXIMUM, Connection.DEFAULT_WINDOW));
        consumer.awaitBuffered(Connection.DEFAULT_WINDOW);
        for (int job = 0; job < TIMED_JOBS; job++) {
            consumer.work(JOB_MILLIS / WORKERS);
            trial.count(consumer.take());
            // after a stored message and a round trip, no slow disk, link or machine explains a missing job
            consumer.retain(trial.topic("progress"), 1, Integer.toString(job));
            consumer.roundTrip();
            if (consumer.buffered() < WORKERS) {
                trial.outcome.add(Outcome.Defect.STALLS);
            }
        }
        trial.consumeRest(consumer);
    }
}
