package org.rmqtt.core.client;

import java.util.ArrayDeque;
import java.util.Queue;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.packet.MqttPacket;
import org.rmqtt.api.packet.Publish;
import org.rmqtt.core.limits.memory.Weight;

/** The packets of one connection that have been read and wait, in order of arrival. Confined to the session's loop. */
final class HeldPackets {
    /** While packets are being processed, reading further ahead would only add latency. */
    private static final int MAX_BYTES = 256 << 10;

    /** While they are not, the next ping may be far behind. */
    private static final int MAX_STALLED_BYTES = 16 << 20;

    private static final int MAX_PACKETS = 65_536;

    private final HeldPacketBudget budget;
    private final Queue<MqttPacket> packets = new ArrayDeque<>(2);

    /** The PUBLISH ahead of the queue, which is neither accepted nor refused yet. */
    private @Nullable Publish undecided;

    private int publishes;
    private long queuedBytes;

    /** For a packet that is still arriving. */
    private int reservedBytes;

    /** The queue, the undecided message and the reservation. */
    private long chargedBytes;

    HeldPackets(HeldPacketBudget budget) {
        this.budget = budget;
    }

    boolean isEmpty() {
        return packets.isEmpty();
    }

    /** Includes the undecided one. */
    int publishes() {
        return publishes + (undecided == null ? 0 : 1);
    }

    void add(MqttPacket packet) {
        packets.add(packet);
        count(packet, 1);
    }

    MqttPacket first() {
        return packets.element();
    }

    MqttPacket remove() {
        MqttPacket packet = packets.remove();
        count(packet, -1);
        return packet;
    }

    private void count(MqttPacket packet, int sign) {
        long bytes = sign * Weight.ofPacket(packet);
        queuedBytes += bytes;
        charge(bytes);
        publishes += packet instanceof Publish ? sign : 0;
    }

    void setUndecided(@Nullable Publish publish) {
        charge((publish == null ? 0 : Weight.ofPacket(publish)) - (undecided == null ? 0 : Weight.ofPacket(undecided)));
        undecided = publish;
    }

    /** Replaces the reservation. */
    void reserve(int bytes) {
        charge((long) bytes - reservedBytes);
        reservedBytes = bytes;
    }

    private void charge(long bytes) {
        budget.update(chargedBytes, chargedBytes + bytes);
        chargedBytes += bytes;
    }

    boolean hasUndecided() {
        return undecided != null;
    }

    /** Whether another packet may be read; {@code size} is 0 if it is unknown. */
    boolean hasRoom(int size, boolean isStalled) {
        return packets.size() < MAX_PACKETS
                && queuedBytes < (isStalled ? MAX_STALLED_BYTES : MAX_BYTES)
                && budget.admits(queuedBytes, size);
    }

    boolean isOverdrawn() {
        return budget.isOverdrawn(chargedBytes);
    }

    /** Returns its memory to the budget. It is not used afterwards. */
    void close() {
        charge(-chargedBytes);
    }
}
