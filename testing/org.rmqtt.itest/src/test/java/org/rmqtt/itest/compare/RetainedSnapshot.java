package org.rmqtt.itest.compare;

import java.io.IOException;
import org.rmqtt.itest.fixture.Peer.Delivery;

/** A tool reads a few of many retained messages, and takes a live message to itself for their end. */
final class RetainedSnapshot {
    private static final int SITES = 40_000;
    private static final int SITES_PER_ALARM = 500;
    private static final int ALARMS = SITES / SITES_PER_ALARM;

    /** The burst that the rate limit of {@code rmqttd init} allows. */
    private static final int SITES_PER_PUBLISHER = 1000;

    private static final int READS = 4;

    private RetainedSnapshot() {}

    /** Stores the messages that all such workloads of a broker read. */
    static void store(Trial trial) throws IOException {
        for (int first = 0; first < SITES; first += SITES_PER_PUBLISHER) {
            Connection publisher = trial.connectLocally("sites" + first);
            for (int site = first; site < first + SITES_PER_PUBLISHER; site++) {
                boolean isAlarm = (site + 1) % SITES_PER_ALARM == 0;
                publisher.retain(
                        "site/" + site + (isAlarm ? "/alarm" : "/state"),
                        isAlarm ? 2 : 0,
                        trial.workload.payload(site / SITES_PER_ALARM));
            }
            publisher.disconnect();
        }
    }

    static void read(Trial trial) throws IOException {
        int qos = trial.workload.qos();
        trial.outcome.expect(READS * ALARMS);
        for (int read = 0; read < READS; read++) {
            String marker = trial.topic("marker" + read);
            Connection tool = trial.connect("tool" + read);
            tool.subscribe(marker, qos);
            long sentNanos = System.nanoTime();
            if (read % 2 == 0) {
                tool.subscribe("site/+/alarm", qos);
            } else {
                tool.sendSubscribe("site/+/alarm", qos);
            }
            tool.publish(marker, qos, "end");
            readSnapshot(trial, tool, read * ALARMS, sentNanos);
            tool.disconnect();
        }
    }

    private static void readSnapshot(Trial trial, Connection tool, int firstNumber, long sentNanos) throws IOException {
        Outcome outcome = trial.outcome;
        boolean hasMarker = false;
        boolean mustBeComplete = false;
        while (!hasMarker || outcome.delivered() < firstNumber + ALARMS) {
            Delivery message = tool.take();
            if (!message.isRetained()) {
                hasMarker = true;
                mustBeComplete = !trial.tolerance.excusesOrder(sentNanos);
                continue;
            }
            outcome.receivedInAnyOrder(firstNumber + Trial.numberOf(message));
            if (mustBeComplete) {
                outcome.add(Outcome.Defect.REORDERED);
            }
        }
    }
}
