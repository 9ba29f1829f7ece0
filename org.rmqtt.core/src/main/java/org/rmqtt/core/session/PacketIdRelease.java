package org.rmqtt.core.session;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import org.rmqtt.api.connection.SessionLoop;

/**
 * Releases packet identifiers before a restored session uses them for QoS 2. The client may hold identifiers of exchanges that began after
 * the backup, and would discard a new message with one of them as a duplicate. MQTT cannot ask for them, so this sends PUBREL for the next
 * batch of identifiers, and waits for the answers. Confined to the session's loop.
 *
 * <p>Some clients ignore a PUBREL for an unknown identifier, and others close the connection. The release ends if the client has never
 * answered one, and the first batch times out or its connection ends.
 */
final class PacketIdRelease {
    /** It applies to the sessions that a node recovers for so long after its restore. */
    static final Duration PERIOD = Duration.ofDays(30);

    private static final int TIMEOUT_SECONDS = 10;
    private static final int MAX_BATCH = 256;

    private final SessionLoop loop;
    private final IntPredicate release;
    private final Runnable onReleased;

    // the released identifiers: a range that may wrap
    private int first = 1;
    private int count;

    // the batch in flight, which continues that range
    private int batch;
    private int unanswered;

    private boolean hasAnswered;
    private boolean isAbandoned;

    /** {@code release} sends PUBREL, or returns false if the identifier is in flight. */
    PacketIdRelease(SessionLoop loop, IntPredicate release, Runnable onReleased) {
        this.loop = loop;
        this.release = release;
        this.onReleased = onReleased;
    }

    /** Whether an identifier that is not in flight may be used now. If not, {@code onReleased} runs when it may. */
    boolean isReleased(int packetId, int window, int maxId) {
        int offset = Math.floorMod(packetId - first, maxId);
        if (isAbandoned || offset < count) {
            return true;
        }
        if (unanswered == 0) {
            int size = Math.min(window, MAX_BATCH);
            if (offset >= count + size) {
                first = packetId;
                count = 0;
            }
            sendBatch(Math.min(size, maxId - count), maxId);
        }
        return false;
    }

    private void sendBatch(int size, int maxId) {
        batch = size;
        for (int i = 0; i < size; i++) {
            unanswered += release.test((first - 1 + count + i) % maxId + 1) ? 1 : 0;
        }
        if (!hasAnswered) {
            loop.schedule(this::timeOut, TIMEOUT_SECONDS, TimeUnit.SECONDS);
        }
    }

    private void timeOut() {
        if (!hasAnswered && !isAbandoned) {
            isAbandoned = true;
            onReleased.run();
        }
    }

    /** A PUBCOMP has arrived that completes no message. Returns whether it answers this release. */
    boolean onPubComp(int packetId, int maxId) {
        int offset = Math.floorMod(packetId - first, maxId);
        if (unanswered == 0 || offset < count || offset >= count + batch) {
            return false;
        }
        hasAnswered = true;
        if (--unanswered == 0) {
            count += batch;
            onReleased.run();
        }
        return true;
    }

    /** The next connection repeats a batch that is unanswered. */
    void onDisconnected() {
        isAbandoned |= unanswered > 0 && !hasAnswered;
        unanswered = 0;
    }
}
