package org.rmqtt.core.client;

/** Why the requests of a client wait. {@link InboundFlow} decides what each reason means for its other packets. */
enum Hold {
    /** A plug-in has not decided on a packet yet. */
    ANSWER,
    /** Plug-ins subscribe the client. */
    AUTO_SUBSCRIPTION,
    /** Its SUBSCRIBE and UNSUBSCRIBE packets wait for the log. */
    COMMANDS,
    /** Its next PUBLISH waits until its earlier SUBSCRIBE or UNSUBSCRIBE has taken effect. */
    SUBACK,
    /** Another loop lags behind. */
    CONGESTION,
    /** Other nodes have not accepted what the client sent. */
    ACKNOWLEDGEMENT,
    /** The packet identifiers of what the client sent are not persisted yet. */
    COPIES,
    /** There is no space to store what the client sent. */
    STORAGE,
    /** A queue for what the client sent is full, or this node cannot tell which queues its cluster has. */
    FULL_QUEUE,
    /** This node is about to route by another table. */
    RETURN,
    /** The client has used its part of the work budget. */
    BUDGET,
    /** A packet with many filters is being processed in slices. */
    FILTERS,
    /** The client exceeds the publish rate of its listener or tenant. */
    PUBLISH_RATE,
    /** The client exceeds the byte rate of its listener. */
    BYTE_RATE,
    /** The client does not read the replies to its packets. */
    UNWRITABLE;

    @SuppressWarnings("EnumOrdinal")
    int bit() {
        return 1 << ordinal();
    }

    static int bits(Hold... reasons) {
        int bits = 0;
        for (Hold reason : reasons) {
            bits |= reason.bit();
        }
        return bits;
    }
}
