package org.rmqtt.itest.compare;

import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** What the clients of one workload have seen of one broker. Messages are numbered from 0 in their order. Thread-safe. */
final class Outcome {
    private static final String ROW = "  %-12s %15s %10s %9s %9s %11s %6s %8s";
    static final String HEADER =
            ROW.formatted("", "delivered", "duplicates", "reordered", "wills", "disconnects", "stalls", "ms");

    /** The counts that are compared. Less is better. */
    enum Defect {
        LOST,
        DUPLICATES,
        REORDERED,
        /** Missing or false ones. */
        WILLS,
        DISCONNECTS,
        /** A client has timed out, or has had idle workers beside a backlog. */
        STALLS
    }

    private final BitSet received = new BitSet();
    private final BitSet excused = new BitSet();
    private final Map<Defect, Integer> defects = new EnumMap<>(Defect.class);
    private final List<String> errors = new ArrayList<>();
    private int expected;
    private int delivered;
    private int expectedWills;
    private int wills;
    private long millis;

    synchronized void expect(int messages) {
        expected += messages;
    }

    /** A message that has not been received yet may be lost. It no longer counts, even if it arrives. */
    synchronized void excuse(int number) {
        excused.set(number);
        expected--;
    }

    synchronized void expectWill() {
        expectedWills++;
    }

    synchronized void willReceived() {
        wills++;
    }

    synchronized void received(int number) {
        if (excused.get(number)) {
            return;
        }
        if (!received.get(number) && number < received.length()) {
            add(Defect.REORDERED);
        }
        receivedInAnyOrder(number);
    }

    synchronized void receivedInAnyOrder(int number) {
        if (received.get(number)) {
            add(Defect.DUPLICATES);
        } else {
            received.set(number);
            delivered++;
        }
    }

    synchronized void add(Defect defect) {
        defects.merge(defect, 1, Integer::sum);
    }

    synchronized void failed(Defect defect, String error) {
        add(defect);
        errors.add(error);
    }

    synchronized void took(Duration time) {
        millis = time.toMillis();
    }

    synchronized int delivered() {
        return delivered;
    }

    synchronized int missing() {
        return expected - delivered;
    }

    synchronized int count(Defect defect) {
        return switch (defect) {
            case LOST -> missing();
            case WILLS -> Math.abs(wills - expectedWills);
            default -> defects.getOrDefault(defect, 0);
        };
    }

    List<Defect> worseThan(Outcome other) {
        return Stream.of(Defect.values())
                .filter(defect -> count(defect) > other.count(defect))
                .toList();
    }

    boolean isFlawless() {
        return worseThan(new Outcome()).isEmpty();
    }

    /** Adds the counts of a finished workload to this total. */
    synchronized void include(Outcome part) {
        expected += part.expected;
        delivered += part.delivered;
        expectedWills += part.expectedWills;
        wills += part.wills;
        millis += part.millis;
        part.defects.forEach((defect, count) -> defects.merge(defect, count, Integer::sum));
    }

    synchronized String row(String broker) {
        String counts = ROW.formatted(
                broker,
                delivered + "/" + expected,
                count(Defect.DUPLICATES),
                count(Defect.REORDERED),
                wills + "/" + expectedWills,
                count(Defect.DISCONNECTS),
                count(Defect.STALLS),
                millis);
        return errors.isEmpty() ? counts : counts + "  " + String.join("; ", errors);
    }
}
