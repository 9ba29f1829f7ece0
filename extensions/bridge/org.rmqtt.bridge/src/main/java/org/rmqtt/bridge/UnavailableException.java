package org.rmqtt.bridge;

import java.io.IOException;

/**
 * The server accepts no messages for now, for a reason of its own: a rate limit, a quota, a lock or the credentials. The bridge reconnects with backoff.
 * Unlike other failures of a link, this one counts against no message and does not shrink batches.
 */
public final class UnavailableException extends IOException {
    private static final long serialVersionUID = 1;

    /** The reason is shown to operators, and must not contain credentials. */
    public UnavailableException(String reason) {
        super(reason);
    }

    static boolean isCauseOf(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof UnavailableException) {
                return true;
            }
        }
        return false;
    }
}
