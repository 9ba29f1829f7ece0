package org.rmqtt.bench.compare;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.rmqtt.bench.load.BrokerCpu;
import org.rmqtt.bench.load.DurableLoad;

/** What it costs to keep sessions and their messages, and what is left of them after a crash. */
final class DurableWorkloads {
    private static final int PAIRS = 100;
    private static final int MILLION = 1_000_000;
    private static final int FAN_OUT = 1000;
    private static final int SESSIONS = 100_000;
    private static final int BEFORE_CRASH = 10_000;
    private static final int SINGLE = 1000;

    /** A load that counts messages ends after so many seconds all the same. */
    private static final int PATIENCE = 120;

    /** Collections come now and then: a figure is that of so many queues in a row. */
    private static final int FILLS = 4;

    private DurableWorkloads() {}

    static DurableLoad load(BrokerUnderTest.Running broker, int sessions, int topics) throws IOException {
        return new DurableLoad(List.of(broker.broker().port()), () -> List.of(broker.pid()), sessions, topics);
    }

    /** A hundred pairs whose receivers are connected. */
    static Map<String, Double> there(BrokerUnderTest.Running broker, int warmUp, int seconds) throws IOException {
        try (DurableLoad load = load(broker, PAIRS, PAIRS)) {
            load.drain();
            load.publish(PAIRS, Integer.MAX_VALUE, warmUp);
            return Map.of("acknowledged per CPU-second", load.publish(PAIRS, Integer.MAX_VALUE, seconds));
        }
    }

    /** The same when they are not. */
    static Map<String, Double> away(BrokerUnderTest.Running broker, int warmUp, int seconds) throws IOException {
        return Map.of("acknowledged per CPU-second", fill(broker, PAIRS, PAIRS, seconds));
    }

    /** Each message is for a thousand absent clients. */
    static Map<String, Double> fanOut(BrokerUnderTest.Running broker, int warmUp, int seconds) throws IOException {
        return Map.of("queued per CPU-second", FAN_OUT * fill(broker, FAN_OUT, 1, seconds));
    }

    /** Lets a million messages wait, again and again; the first time does not count. */
    private static double fill(BrokerUnderTest.Running broker, int sessions, int topics, int seconds)
            throws IOException {
        double cost = 0;
        for (int i = 0; i <= FILLS; i++) {
            try (DurableLoad load = load(broker, sessions, topics)) {
                double figure = load.publish(topics, MILLION / sessions * topics, seconds);
                cost += i == 0 ? 0 : 1 / figure;
            }
        }
        return FILLS / cost;
    }

    /** One publisher who waits for each PUBACK, and an absent client. */
    static Map<String, Double> latency(BrokerUnderTest.Running broker, int warmUp, int seconds) throws IOException {
        try (DurableLoad load = load(broker, 1, 1)) {
            load.publish(1, Integer.MAX_VALUE, warmUp);
            double[] millis = load.latencies(SINGLE, broker.broker().folder().resolve("forced"));
            return new TreeMap<>(Map.of("p50 ms to PUBACK", millis[0], "p50 ms of a forced write", millis[1]));
        }
    }

    /** A million messages are fetched from the process that took them, and from the next one. */
    static Map<String, Double> drain(BrokerUnderTest.Running broker, int warmUp, int seconds) throws IOException {
        Map<String, Double> figures = new LinkedHashMap<>();
        try (DurableLoad load = load(broker, PAIRS, PAIRS)) {
            load.publish(PAIRS, MILLION, PATIENCE);
            warmUp(broker, warmUp + seconds);
            figures.put("sent per CPU-second, from memory", load.drain());
            load.leave();
            load.publish(PAIRS, MILLION, PATIENCE);
            broker.killAndStart();
            warmUp(broker, warmUp + seconds);
            figures.put("sent per CPU-second, after a restart", load.drain());
            figures.put("lost", (double) load.missing());
        }
        return figures;
    }

    /** Other clients have the code compiled that sends messages: else that is most of what a new process does. */
    private static void warmUp(BrokerUnderTest.Running broker, int seconds) throws IOException {
        there(broker, 0, seconds);
        broker.settle();
    }

    /** A start with a million messages in a hundred thousand sessions. Its CPU time counts until the broker is idle. */
    static Map<String, Double> start(BrokerUnderTest.Running broker, int warmUp, int seconds) throws IOException {
        Map<String, Double> results = new TreeMap<>();
        addStart(broker, "empty", results);
        try (DurableLoad load = load(broker, SESSIONS, SESSIONS)) {
            load.publish(PAIRS, MILLION, PATIENCE);
            broker.killAndStart();
            addStart(broker, "full", results);
        }
        return results;
    }

    private static void addStart(BrokerUnderTest.Running broker, String state, Map<String, Double> results)
            throws IOException {
        broker.settle();
        results.put("seconds, " + state, broker.startSeconds());
        results.put("CPU-seconds, " + state, new BrokerCpu(List.of(broker.pid())).seconds());
    }

    /** The process is killed right after its last PUBACK. */
    static Map<String, Double> crash(BrokerUnderTest.Running broker, int warmUp, int seconds) throws IOException {
        try (DurableLoad load = load(broker, PAIRS, PAIRS)) {
            load.publish(PAIRS, BEFORE_CRASH, PATIENCE);
            broker.killAndStart();
            load.drain();
            return Map.of("lost of " + BEFORE_CRASH + " acknowledged", (double) load.missing());
        }
    }
}
