package org.rmqtt.core.client;

import java.util.function.BooleanSupplier;

/** Stops reading all clients of a loop for a while. */
public final class ReadingHold {
    private ReadingHold() {}

    /**
     * Holds or releases everybody who is connected now; any thread.
     *
     * @param done called on the loop when that is done
     */
    public static void set(LoopConnections connections, BooleanSupplier isHeld, Runnable done) {
        connections.context().loop().execute(() -> {
            boolean held = isHeld.getAsBoolean();
            for (ClientConnection connection : connections.all()) {
                if (held) {
                    connection.hold(Hold.RETURN);
                } else {
                    connection.release(Hold.RETURN);
                }
            }
            done.run();
        });
    }
}
