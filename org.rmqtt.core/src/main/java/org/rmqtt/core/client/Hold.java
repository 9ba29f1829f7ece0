package org.rmqtt.core.client;

/** Why a connection is not read. */
enum Hold {
    /** Somebody has been asked about a packet and has not answered yet. */
    ANSWER,
    /** Plug-ins subscribe the client. */
    AUTO_SUBSCRIPTION,
    /** Its SUBSCRIBE and UNSUBSCRIBE packets wait for the log. */
    COMMANDS,
    /** Another loop lags behind. */
    CONGESTION,
    /** Other nodes have not accepted what the client sent. */
    ACKNOWLEDGEMENT,
    /** The packet identifiers of what the client sent are not kept yet. */
    COPIES,
    /** There is no room to keep what the client sent. */
    STORAGE,
    /** A queue for what the client sent is full. */
    FULL_QUEUE,
    /** This node is about to route by another table. */
    RETURN,
    /** The client has used its part of the work budget. */
    BUDGET,
    /** A packet with many filters is being processed in slices. */
    FILTERS,
    /** The client is over the rates of its listener. */
    RATE,
    /** The client does not read what it is sent. */
    UNWRITABLE;

    int bit() {
        return 1 << ordinal();
    }
}
