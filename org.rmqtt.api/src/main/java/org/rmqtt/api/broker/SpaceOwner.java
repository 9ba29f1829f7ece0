package org.rmqtt.api.broker;

/**
 * The owner of one kind of data in the stores that all clients share.
 *
 * @param name a client id, user name or IP address; within a tenant it has the prefix of the tenant's client ids
 */
public record SpaceOwner(Data data, Type type, String name) {
    /** What clients can accumulate. */
    public enum Data {
        /** Sessions, with their queues, subscriptions and wills. */
        SESSIONS,
        /** Retained messages. */
        RETAINED,
        /** Delayed messages. */
        DELAYED
    }

    /** What the name identifies. */
    public enum Type {
        /** One client id. */
        CLIENT,
        /** All clients with this user name. */
        USER,
        /** All anonymous clients with this IP address. */
        ADDRESS
    }
}
