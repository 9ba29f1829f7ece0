package org.rmqtt.simulator.world;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.rmqtt.api.connection.SendProgress;
import org.rmqtt.simulator.kernel.Scheduler;

/** Delays a broker's packets by a client's {@link Pace}: first in the send buffer, which the broker sees, and then in the receive buffer. */
final class Downlink {
    /** Far below the transport's, so that a few messages make a socket unwritable. */
    private static final int HIGH_WATER_BYTES = 8192;

    private static final int STEP_MILLIS = 50;

    private final Scheduler scheduler;
    private final Supplier<Pace> pace;
    private final Runnable onWritable;
    private final Queue<Packet> sendBuffer = new ArrayDeque<>(1);
    private final Queue<Packet> receiveBuffer = new ArrayDeque<>(1);
    private long writtenBytes;
    private long deliveredBytes;
    private boolean isWritable = true;
    private boolean isWorking;

    private record Packet(long endOffset, boolean needsWork, long sentMillis, LongConsumer receiver) {}

    Downlink(Scheduler scheduler, Supplier<Pace> pace, Runnable onWritable) {
        this.scheduler = scheduler;
        this.pace = pace;
        this.onWritable = onWritable;
    }

    boolean isWritable() {
        return isWritable;
    }

    SendProgress progress() {
        return new SendProgress(deliveredBytes, writtenBytes - deliveredBytes);
    }

    /** The receiver is told by how many milliseconds the packet was delayed. */
    void send(int bytes, boolean needsWork, LongConsumer receiver) {
        writtenBytes += bytes;
        sendBuffer.add(new Packet(writtenBytes, needsWork, scheduler.millis(), receiver));
        if (sendBuffer.size() == 1) {
            if (pace.get().bytesPerSecond() == Pace.UNLIMITED.bytesPerSecond()) {
                transmit();
            } else {
                scheduler.afterMillis(STEP_MILLIS, this::transmit);
            }
        }
        isWritable &= writtenBytes - deliveredBytes < highWaterBytes();
    }

    private long stepBytes() {
        return (long) pace.get().bytesPerSecond() * STEP_MILLIS / 1000;
    }

    /** The buffer is refilled once per step, so a smaller one would limit a fast link below its pace. */
    private long highWaterBytes() {
        return Math.max(HIGH_WATER_BYTES, 2 * stepBytes());
    }

    private void transmit() {
        deliveredBytes = Math.min(writtenBytes, deliveredBytes + stepBytes());
        while (!sendBuffer.isEmpty() && sendBuffer.element().endOffset <= deliveredBytes) {
            receiveBuffer.add(sendBuffer.remove());
        }
        if (!sendBuffer.isEmpty()) {
            scheduler.afterMillis(STEP_MILLIS, this::transmit);
        }
        consume();
        if (!isWritable && writtenBytes - deliveredBytes < highWaterBytes() / 2) {
            isWritable = true;
            onWritable.run();
        }
    }

    private void consume() {
        while (!isWorking && !receiveBuffer.isEmpty()) {
            Packet next = receiveBuffer.remove();
            isWorking = next.needsWork && pace.get().workMillis() > 0;
            if (isWorking) {
                scheduler.afterMillis(pace.get().workMillis(), () -> {
                    isWorking = false;
                    deliver(next);
                    consume();
                });
            } else {
                deliver(next);
            }
        }
    }

    private void deliver(Packet packet) {
        packet.receiver.accept(scheduler.millis() - packet.sentMillis);
    }
}
