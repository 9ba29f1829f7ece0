package org.rmqtt.http.api.http;

import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.rmqtt.api.config.NoQuorumException;

/** Says in words why something that was asked for has failed. */
public final class Failures {
    /** How long a node may take to answer. */
    public static final long PATIENCE_SECONDS = 5;

    private Failures() {}

    /** The HTTP status of a failure that is not the caller's: 503 if a missing quorum has caused it, otherwise 500. */
    public static int status(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof NoQuorumException) {
                return 503;
            }
        }
        return 500;
    }

    public static String reason(Throwable failure) {
        Throwable cause = failure;
        while ((cause instanceof CompletionException || cause instanceof ExecutionException)
                && cause.getCause() != null) {
            cause = cause.getCause();
        }
        if (cause instanceof TimeoutException) {
            return "timed out after " + PATIENCE_SECONDS + " s";
        }
        return cause.getMessage() == null ? cause.toString() : cause.getMessage();
    }
}
