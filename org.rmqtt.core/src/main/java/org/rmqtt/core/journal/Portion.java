package org.rmqtt.core.journal;

import org.rmqtt.core.env.Environment;

/** How many messages are read at a time, so that they take about as many bytes each time. Not thread-safe. */
public final class Portion {
    private static final int LEAST = 16;
    private static final int MOST = 1024;
    private static final int BYTES = 256 * 1024;

    private final Environment env;
    private int count;

    /** Begins with the smallest portion. */
    public Portion(Environment env) {
        this.env = env;
        this.count = env.batchLimit(LEAST);
    }

    /** So many are read next. */
    public int count() {
        return count;
    }

    /** So many were read last, and took so many bytes. */
    public void learn(int read, long bytes) {
        long fitting = (long) env.batchLimit(BYTES) * read / Math.max(1, bytes);
        count = (int) Math.max(env.batchLimit(LEAST), Math.min(MOST, fitting));
    }
}
