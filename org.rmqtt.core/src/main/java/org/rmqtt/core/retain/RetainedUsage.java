package org.rmqtt.core.retain;

/** The number and the size of one tenant's retained messages, in memory or on disk. */
public record RetainedUsage(int messages, long bytes) {
    /** No retained messages. */
    public static final RetainedUsage NONE = new RetainedUsage(0, 0);
}
