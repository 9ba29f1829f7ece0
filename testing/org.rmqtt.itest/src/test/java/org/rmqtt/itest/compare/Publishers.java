package org.rmqtt.itest.compare;

import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.function.IntFunction;
import org.rmqtt.itest.fixture.Peer.Delivery;

/** The scripts of clients that differ in how they publish. */
final class Publishers {
    /** A burst must fit in the broker's TCP receive window, because a close with unread input discards unsent output. */
    private static final int BURST = 2000;

    private static final int WINDOWED_BURST = 100;
    private static final int GATEWAYS = 2;
    private static final int REQUESTS = 20;

    private Publishers() {}

    /** Gateways upload their readings and DISCONNECT, and close without waiting for PUBACK. */
    static void sendAndClose(Trial trial) throws IOException {
        int qos = trial.workload.qos();
        int burst = qos == 0 || (qos == 1 && trial.workload.level() < 5) ? BURST : WINDOWED_BURST;
        trial.outcome.expect(GATEWAYS * burst);
        Connection reader = trial.connectLocally("reader");
        reader.subscribe(trial.topic("+"), qos);
        for (int i = 0; i < GATEWAYS; i++) {
            String name = "gateway" + i;
            Connection gateway = trial.connect(name);
            for (int number = i * burst; number < (i + 1) * burst; number++) {
                if (burst == WINDOWED_BURST && number == (i + 1) * burst - Connection.DEFAULT_WINDOW) {
                    // the rest leaves in one write: of many small ones, the close may discard the last
                    gateway.completeFlows();
                }
                gateway.publish(trial.dataTopic(), qos, trial.workload.payload(number));
            }
            if (qos == 2) {
                // a broker may wait for PUBREL before it delivers
                gateway.completeFlows();
            }
            gateway.sendDisconnect();
            gateway.close();
            readBurst(trial, reader, name, burst);
        }
        reader.disconnect();
    }

    /** The gateway's will ends a burst that was cut off. */
    private static void readBurst(Trial trial, Connection reader, String gateway, int burst) throws IOException {
        int wanted = trial.outcome.delivered() + burst;
        while (trial.outcome.delivered() < wanted) {
            Delivery message = reader.take();
            if (message.topic().equals(trial.dataTopic())) {
                trial.count(message);
            } else if (message.text().equals(gateway)) {
                return;
            }
        }
    }

    /** A publisher has as many messages in flight as the protocol allows. */
    static void pipelined(Trial trial) throws IOException {
        int count = trial.workload.messages();
        trial.outcome.expect(count);
        Connection reader = trial.connect("reader");
        reader.subscribe(trial.dataTopic(), trial.workload.qos());
        trial.spawn(same -> trial.publishAll(trial.connect("publisher"), trial.dataTopic(), count));
        trial.consumeRest(reader);
    }

    /** A worker publishes a result for each job, and then acknowledges the job. */
    static void republishing(Trial trial) throws IOException {
        int count = trial.workload.messages();
        trial.outcome.expect(count);
        Connection reader = trial.connectLocally("reader");
        reader.subscribe(trial.topic("result/+"), trial.workload.qos());
        startWorker(trial, trial.connect("worker"), count, job -> "result/all");
        trial.spawn(same -> trial.publishAll(trial.connectLocally("publisher"), trial.dataTopic(), count));
        trial.consumeRest(reader);
    }

    /** A caller subscribes to a new response topic for each request, and sends the request without waiting for SUBACK. */
    static void requestResponse(Trial trial) throws IOException {
        int qos = trial.workload.qos();
        trial.outcome.expect(REQUESTS);
        startWorker(trial, trial.connectLocally("service"), REQUESTS, request -> "response/" + request);
        Connection caller = trial.connect("caller");
        for (int request = 0; request < REQUESTS; request++) {
            long sentNanos = System.nanoTime();
            caller.sendSubscribe(trial.topic("response/" + request), qos);
            caller.publish(trial.dataTopic(), qos, trial.workload.payload(request));
            caller.awaitSubAcks();
            if (trial.tolerance.excusesOrder(sentNanos)) {
                trial.outcome.excuse(request);
            }
            while (trial.outcome.missing() >= REQUESTS - request) {
                trial.count(caller.take());
            }
        }
        trial.consumeRest(caller);
    }

    private static void startWorker(Trial trial, Connection worker, int jobs, IntFunction<String> resultTopic)
            throws IOException {
        worker.subscribe(trial.dataTopic(), trial.workload.qos());
        trial.spawn(same -> {
            Set<Integer> done = new HashSet<>();
            while (done.size() < jobs) {
                Delivery job = worker.receive();
                int number = Trial.numberOf(job);
                worker.publish(trial.topic(resultTopic.apply(number)), trial.workload.qos(), job.text());
                worker.acknowledge(job);
                done.add(number);
            }
            worker.disconnect();
        });
    }
}
