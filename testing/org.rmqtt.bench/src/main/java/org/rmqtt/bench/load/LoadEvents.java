package org.rmqtt.bench.load;

import java.io.IOException;

/** What the connections of a load tell it, on its thread. */
interface LoadEvents {
    /** CONNACK. */
    void connected(LoadConnection connection, int returnCode);

    /** SUBACK. */
    void subscribed(LoadConnection connection);

    /** The last acknowledgement of a message that a connection published. */
    void acknowledged();

    /** A message arrived. */
    void received(long sentNanos);

    /** A connection was closed or reset. That ends the load, unless it overrides this. */
    default void failed(LoadConnection connection, IOException cause) throws IOException {
        throw cause;
    }
}
