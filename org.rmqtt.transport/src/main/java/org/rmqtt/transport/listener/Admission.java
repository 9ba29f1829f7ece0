package org.rmqtt.transport.listener;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/** Counts the connections of one listener and says whether one more may come in. Thread-safe. */
final class Admission {
    private final Set<Child> children = ConcurrentHashMap.newKeySet();
    private final AtomicInteger connections = new AtomicInteger();
    private final HalfOpenConnections halfOpen;
    private final LongAdder accepted = new LongAdder();
    private final LongAdder refused = new LongAdder();
    private final AddressPlaces places = new AddressPlaces();

    Admission(HalfOpenConnections halfOpen) {
        this.halfOpen = halfOpen;
    }

    /** Counts a new connection in if there is room for it, or if a stalled handshake can make room. */
    boolean admit(int maxConnections) {
        if (connections.incrementAndGet() > maxConnections && !halfOpen.evictStalled(System.nanoTime())) {
            connections.decrementAndGet();
            refused.increment();
            return false;
        }
        accepted.increment();
        return true;
    }

    void add(Child child) {
        children.add(child);
    }

    void left(Child child) {
        children.remove(child);
        connections.decrementAndGet();
    }

    /** The connections that are there now. */
    Set<Child> children() {
        return children;
    }

    HalfOpenConnections halfOpen() {
        return halfOpen;
    }

    int connections() {
        return connections.get();
    }

    long accepted() {
        return accepted.sum();
    }

    long refused() {
        return refused.sum();
    }

    AddressPlaces places() {
        return places;
    }

    /** One that was admitted has been closed because of a limit. */
    void turnedAway() {
        refused.increment();
    }
}
