package org.rmqtt.transport.connection;

import java.util.concurrent.TimeUnit;
import org.rmqtt.api.mqtt.ReasonCode;

/**
 * The room for a large packet that a client has begun to send. While there is none, the client is not read. One that has
 * room and sends nothing for long is disconnected if others wait. Confined to the connection's loop.
 */
final class LargePacket implements PacketRoom.Tenant {
    static final long PATIENCE_SECONDS = 10;

    private final NettyConnection connection;
    private final Inbound inbound;
    private final PacketRoom room;
    private PacketRoom.Claim claim;
    private boolean waits;

    LargePacket(NettyConnection connection, Inbound inbound, PacketRoom room) {
        this.connection = connection;
        this.room = room;
        this.inbound = inbound;
    }

    /** Whether it has room, or waits for it. */
    boolean hasBegun() {
        return claim != null;
    }

    /** Whether the rest must not be read yet. */
    boolean waits() {
        return waits;
    }

    /**
     * A packet has begun, or goes on.
     *
     * @param size how many bytes it will have
     * @param has how many of them are here
     */
    void begin(int size, int has) {
        if (claim != null) {
            return;
        }
        claim = room.claim(this, size, has);
        if (claim == null) {
            refuse("not enough memory for a packet of " + size + " bytes");
        } else if (!room.isGranted(claim)) {
            waits = true;
            pressLater(claim);
        }
    }

    /** It is complete, or will never be. */
    void end() {
        if (claim != null) {
            room.giveBack(claim);
            claim = null;
            waits = false;
        }
    }

    private void pressLater(PacketRoom.Claim waiting) {
        connection
                .loop()
                .schedule(
                        () -> {
                            if (waits && claim == waiting) {
                                room.press(waiting);
                                pressLater(waiting);
                            }
                        },
                        PATIENCE_SECONDS,
                        TimeUnit.SECONDS);
    }

    @Override
    public void onRoom() {
        connection.loop().execute(() -> {
            if (waits && room.isGranted(claim)) {
                waits = false;
                connection.touch();
                inbound.readOn();
            }
        });
    }

    @Override
    public void onOthersWait() {
        connection.loop().execute(() -> {
            long silent = System.nanoTime() - connection.lastReadNanos();
            if (claim != null && !inbound.isPaused() && silent > TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS)) {
                refuse("timeout: the client sent part of a large packet and then nothing for " + PATIENCE_SECONDS
                        + " s while other clients were waiting for packet memory");
            }
        });
    }

    private void refuse(String detail) {
        if (connection.isOpen()) {
            connection.handler().onViolation(ReasonCode.QUOTA_EXCEEDED, detail);
        }
    }
}
