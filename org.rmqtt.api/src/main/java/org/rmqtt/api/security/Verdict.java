package org.rmqtt.api.security;

import java.util.concurrent.CompletionStage;

/** What an {@link Authorizer} says. */
public sealed interface Verdict {
    /** A verdict holds until the connection ends or the rules change. */
    long UNTIL_CHANGE = Long.MAX_VALUE;

    /** The client may. */
    Verdict ALLOW = new Known(true);

    /** The client may not. */
    Verdict DENY = new Known(false);

    /** Not a question for this authoriser. */
    Verdict ABSTAIN = new Abstain();

    /** The answer comes later; a stage that fails means DENY. */
    static Verdict later(CompletionStage<Verdict> stage) {
        return new Later(stage);
    }

    /**
     * A decision.
     *
     * @param allowed whether the client may
     * @param reason why, for the log, the operator and an MQTT 5.0 client that is refused; or null
     * @param disconnect whether a client whose PUBLISH is refused loses its connection
     * @param holdsMillis how long the broker may keep it for the same request of the same connection
     */
    record Known(boolean allowed, String reason, boolean disconnect, long holdsMillis) implements Verdict {
        /** For this time only, without a reason. */
        public Known(boolean allowed) {
            this(allowed, null, false, 0);
        }
    }

    /**
     * No opinion.
     *
     * @param holdsMillis how long the broker may keep it for the same request of the same connection
     */
    record Abstain(long holdsMillis) implements Verdict {
        /** For this time only. */
        public Abstain() {
            this(0);
        }
    }

    /**
     * Who decides cannot be asked. The request is refused, but no subscription that exists is ended for it.
     *
     * @param reason what is the matter
     * @param disconnect whether a client whose PUBLISH is refused loses its connection
     */
    record Unavailable(String reason, boolean disconnect) implements Verdict {}

    /** A decision that is not there yet. */
    record Later(CompletionStage<Verdict> stage) implements Verdict {}
}
