package org.rmqtt.simulator.party;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.packet.Publish;
import org.rmqtt.simulator.kernel.Dice;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimQueues;

/** The scripts of a work queue, whose limit holds all jobs of the publisher. Every job succeeds. */
final class Workers {
    /** The short form needs the plug-in's filter interceptor, which the simulator does not register. */
    private static final String FILTER = "$share/$queue:jobs/jobs/#";

    private static final String JOBS = "jobs/first/";
    private static final String FOLLOW_UPS = "jobs/next/";
    private static final int MAX_TOPIC_BYTES = 16;
    private static final int MAX_FOLLOW_UPS = 15_000;
    private static final long MAX_ACK_TIMEOUT_MILLIS = 3_600_000;

    private final Testbed testbed;
    private final Dice dice;
    private final int keys;
    private final int retryDelayMillis;
    private final List<SimClient> workers = new ArrayList<>();

    /**
     * What a worker publishes for each job of the publisher.
     *
     * @param awaitsPubAck whether it acknowledges the job only when these messages are acknowledged
     */
    private record FollowUps(int perJob, int bytes, boolean awaitsPubAck) {}

    private Workers(Testbed testbed) {
        this.testbed = testbed;
        this.dice = testbed.dice;
        this.keys = Magnitudes.between(dice, 1, 1000);
        this.retryDelayMillis = dice.oneIn(2) ? 1000 : Magnitudes.between(dice, 10, 10_000);
    }

    static void draining(Testbed testbed) {
        new Workers(testbed).drain();
    }

    static void selfFeeding(Testbed testbed) {
        new Workers(testbed).feed();
    }

    private void drain() {
        Traffic jobs = drawJobs();
        start(jobs, testbed.consumerProfile.serviceMillis(jobs.bytes()));
        testbed.publish(jobs, i -> JOBS + i % keys, false);
        if (dice.oneIn(2)) {
            testbed.awaitAccepted();
        }
        connectWorkers();
        if (!dice.oneIn(4)) {
            testbed.runFor(Magnitudes.between(dice, 10, 10_000));
            interrupt(dice.pick(workers));
        }
    }

    private void interrupt(SimClient worker) {
        testbed.disconnect(worker, dice.oneIn(3));
        long end = testbed.now();
        testbed.pauseDeliveries(end, end + retryDelayMillis);
        if (workers.size() == 1 || dice.oneIn(2)) {
            testbed.runFor(Magnitudes.between(dice, 200, 10_000));
            if (workers.size() == 1) {
                testbed.pauseDeliveries(end, testbed.now());
            }
            testbed.connect(worker);
        }
    }

    private void feed() {
        ClientProfile profile = testbed.consumerProfile;
        FollowUps followUps = new FollowUps(Magnitudes.between(dice, 1, 20), Traffic.drawBytes(dice), dice.oneIn(3));
        int affordable = Math.min(MAX_FOLLOW_UPS, Traffic.affordable(testbed.deployment, profile, followUps.bytes()));
        Traffic jobs = drawJobs();
        jobs = jobs.withCount(Math.min(jobs.count(), Math.max(1, affordable / followUps.perJob())));
        testbed.describe(followUps.toString());
        start(jobs, longestJobMillis(jobs, followUps));
        testbed.publish(jobs, i -> JOBS + i % keys, false);
        testbed.awaitAccepted();
        if (!followUps.awaitsPubAck() && profile.publishWindow() < ClientProfile.NO_WINDOW) {
            // its PUBACKs overtake the follow-ups that wait for its window, so the full queue may see an ordinary
            // publisher
            testbed.guards.allowRefusals();
        }
        connectWorkers();
        workers.forEach(worker -> new Feeder(worker, followUps).start());
    }

    /** A PUBACK reaches a worker behind its window of jobs, and only after the disk has written the follow-up. */
    private double longestJobMillis(Traffic jobs, FollowUps followUps) {
        ClientProfile profile = testbed.consumerProfile;
        double service = profile.serviceMillis(Math.max(jobs.bytes(), followUps.bytes()));
        if (!followUps.awaitsPubAck()) {
            return service;
        }
        long count = (long) jobs.count() * followUps.perJob();
        double exchange =
                profile.receiveWindow() * service + profile.roundTripMillis() + testbed.deployment.commitMillis();
        return followUps.perJob() * exchange + testbed.deployment.diskMillis(count, count * followUps.bytes());
    }

    private Traffic drawJobs() {
        return Traffic.draw(dice, testbed.deployment, testbed.consumerProfile, QoS.AT_LEAST_ONCE);
    }

    /** The manual asks for an {@code ack_timeout} above the time of one job. */
    private void start(Traffic jobs, double jobMillis) {
        boolean isOrdered = dice.oneIn(2);
        long leastTimeout = 1000 + (long) (2 * (jobMillis + testbed.consumerProfile.roundTripMillis()));
        Map<String, Object> settings = new TreeMap<>();
        settings.put("order_by", isOrdered ? "topic" : "none");
        settings.put("retry_delay", retryDelayMillis + "ms");
        settings.put(
                "ack_timeout",
                Math.min(MAX_ACK_TIMEOUT_MILLIS, leastTimeout * Magnitudes.between(dice, 1, 1000)) + "ms");
        if (dice.oneIn(2)) {
            settings.put("max_messages", Magnitudes.limitAbove(dice, jobs.count()));
        } else {
            long bytes = (long) jobs.count() * (jobs.bytes() + MAX_TOPIC_BYTES);
            settings.put("max_size", (1 + Magnitudes.limitAbove(dice, bytes) / 1000) + "KB");
        }
        testbed.describe("queue: %s, %d topics".formatted(settings, keys));
        Map<String, Object> properties =
                new TreeMap<>(Map.of("queues.0.name", "jobs", "queues.0.topic_filter", "jobs/#"));
        settings.forEach((key, value) -> properties.put("queues.0." + key, value));
        SimQueues queues = new SimQueues(testbed.cluster(), properties);
        testbed.useQueue(queues, isOrdered, keys);
        testbed.start();
        testbed.cluster()
                .await("the queue has a dispatcher", () -> queues.dispatcher().isPresent());
        testbed.runFor(1000);
    }

    private void connectWorkers() {
        for (int i = Magnitudes.between(dice, 1, 8); i > 0; i--) {
            SimClient worker = testbed.consumer(true, FILTER, QoS.AT_LEAST_ONCE);
            workers.add(worker);
            testbed.connect(worker);
        }
        testbed.pauseDeliveries(0, testbed.now());
    }

    /** Publishes the follow-ups of one worker, and acknowledges its jobs. */
    private final class Feeder {
        private final SimClient worker;
        private final FollowUps followUps;

        /** The job to acknowledge when the follow-up with this text is acknowledged. */
        private final Map<String, Publish> awaiting = new HashMap<>();

        private int published;

        Feeder(SimClient worker, FollowUps followUps) {
            this.worker = worker;
            this.followUps = followUps;
        }

        void start() {
            worker.acknowledgeManually(this::process);
            worker.onAcknowledged(publication -> {
                Publish job = awaiting.remove(publication.message().text());
                if (job != null) {
                    acknowledge(job);
                }
            });
        }

        private void process(Publish job) {
            if (job.topic().startsWith(FOLLOW_UPS)) {
                acknowledge(job);
                return;
            }
            String last = "";
            for (int i = 0; i < followUps.perJob(); i++) {
                String topic = FOLLOW_UPS + published++ % keys;
                last = testbed.ledger.publish(worker, topic, QoS.AT_LEAST_ONCE, false, followUps.bytes());
            }
            if (followUps.awaitsPubAck()) {
                awaiting.put(last, job);
            } else {
                acknowledge(job);
            }
        }

        private void acknowledge(Publish job) {
            worker.acknowledge(worker.visits().get(0), job.packetId(), ReasonCode.SUCCESS);
        }
    }
}
