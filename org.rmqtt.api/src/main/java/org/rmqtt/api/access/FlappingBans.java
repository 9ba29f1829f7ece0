package org.rmqtt.api.access;

import java.util.List;
import java.util.concurrent.CompletionStage;
import org.osgi.annotation.versioning.ProviderType;

/** Those of the {@link Bans} that {@code rmqtt-flapping} has created, on any node. Thread-safe; nothing blocks. */
@ProviderType
public interface FlappingBans {
    /**
     * What the reason of such a ban starts with. It refuses new connections and closes none, because anybody can cause it
     * without credentials.
     */
    String REASON = "rmqtt-flapping: ";

    /**
     * A ban with its cause.
     *
     * @param ban the ban
     * @param attempts how many CONNECT packets arrived within the window
     * @param sinceMillis when the last one arrived
     * @param lastAddress its address and port
     * @param lastClientId its client id, which is truncated if it is very long
     */
    record Entry(Ban ban, int attempts, long sinceMillis, String lastAddress, String lastClientId) {}

    /** RMQTT's name for a kind of ban. */
    static String dimension(Ban.Kind kind) {
        return kind == Ban.Kind.IPADDR ? "peerhost" : kind.word();
    }

    /** Whether this node counts connection attempts. */
    boolean isCounting();

    /** The active bans, newest first. */
    List<Entry> all();

    /** Lifts and announces a ban; completes with whether there was one. Leaves a ban with another cause in place. */
    CompletionStage<Boolean> lift(Ban.Kind kind, String value);
}
