package org.rmqtt.http.api.login;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.LongSupplier;
import org.rmqtt.http.api.http.NodeToken;

/** The codes of the links that sign in once. They exist only in memory, and are tied to the node's token. Thread-safe. */
public final class SignInLinks {
    static final Duration LIFETIME = Duration.ofMinutes(10);
    static final int MAX_LINKS = 16;

    private final NodeToken nodeToken;
    private final LongSupplier nanoClock;

    /** When each unused code was issued, by its hash; the oldest first. */
    private final SequencedMap<String, Long> issued = new LinkedHashMap<>();

    public SignInLinks(NodeToken nodeToken, LongSupplier nanoClock) {
        this.nodeToken = nodeToken;
        this.nanoClock = nanoClock;
    }

    /** Returns a new code. Beyond the limit, it replaces the oldest. */
    synchronized String issue() {
        if (issued.size() == MAX_LINKS) {
            issued.pollFirstEntry();
        }
        String code = Secrets.generate();
        issued.put(hash(code), nanoClock.getAsLong());
        return code;
    }

    /** Uses a code up, and tells whether it was valid. */
    synchronized boolean redeem(String code) {
        Long since = issued.remove(hash(code));
        return since != null && nanoClock.getAsLong() - since < LIFETIME.toNanos();
    }

    private String hash(String code) {
        return nodeToken.derive("link " + code);
    }
}
