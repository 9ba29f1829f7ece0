package org.rmqtt.bench.neighbors;

/** What a well-behaved client waits for. */
enum Operation {
    /** From the start of the TCP handshake to CONNACK. */
    CONNECT,
    TLS_CONNECT,
    /** A user's first login, which needs a password hash. */
    PASSWORD_LOGIN,
    HTTP_LOGIN,
    SUBSCRIBE,
    /** From SUBSCRIBE to its retained message. */
    RETAINED,
    UNSUBSCRIBE,
    PUBACK,
    /** From PUBLISH to its arrival at the subscriber. */
    DELIVERY
}
