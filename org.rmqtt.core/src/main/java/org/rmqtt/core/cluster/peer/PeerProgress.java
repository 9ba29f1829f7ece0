package org.rmqtt.core.cluster.peer;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.rmqtt.core.cluster.flow.ProgressClock;
import org.rmqtt.core.env.Environment;

/** The progress of the frames to each node and of its responses, which all loops share as they share the link. Thread-safe. */
public final class PeerProgress {
    /** A node may respond to requests out of order if they were sent within this time. */
    private static final long REORDERING_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** An incomplete frame may be any response. It counts as progress for the requests that have waited at most this long. */
    private static final long MAX_FRAME_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Environment env;
    private final Map<Long, ProgressClock> frames = new ConcurrentHashMap<>();
    private final Map<Long, ProgressClock> responses = new ConcurrentHashMap<>();

    PeerProgress(Environment env) {
        this.env = env;
    }

    ProgressClock frames(long node) {
        return frames.computeIfAbsent(node, id -> new ProgressClock(env));
    }

    private ProgressClock responses(long node) {
        return responses.computeIfAbsent(node, id -> new ProgressClock(env));
    }

    /** A part of the response to a request of this time has arrived. */
    public void onResponse(long node, long requestNanos) {
        responses(node).onProgress(requestNanos - REORDERING_NANOS);
    }

    void onIncompleteFrame(long node) {
        responses(node).onProgress(env.nanoTime() - MAX_FRAME_NANOS);
    }

    /** See {@link ProgressClock#stalledNanos}. */
    public long responseStalledNanos(long node, long sinceNanos) {
        return responses(node).stalledNanos(sinceNanos);
    }

    void forget(long node) {
        frames.remove(node);
        responses.remove(node);
    }
}
