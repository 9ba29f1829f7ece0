package org.rmqtt.acme;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.Optional;
import org.shredzone.acme4j.exception.AcmeException;

/** The CA. Calls block. */
interface Authority {
    /** Orders a certificate for a new key, with the account of a state. The result is an {@link AcmeState#pem}. */
    String order(AcmeSettings settings, AcmeState state)
            throws AcmeException, GeneralSecurityException, IOException, InterruptedException;

    /** Asks when to renew the certificate of a state. */
    Advice advice(AcmeSettings settings, AcmeState state) throws AcmeException, IOException;

    /** An order has failed, and the CA's response has a {@code Retry-After} header. */
    final class RetryLaterException extends AcmeException {
        private static final long serialVersionUID = 1;

        final Instant retryAfter;

        RetryLaterException(AcmeException failure, Instant retryAfter) {
            super(failure.getMessage(), failure.getCause());
            this.retryAfter = retryAfter;
        }
    }

    /**
     * The CA's renewal information (ARI).
     *
     * @param window empty if the CA has no ARI
     * @param retryAfter when to ask again
     */
    record Advice(Optional<RenewalSchedule.Window> window, Optional<Instant> retryAfter) {}
}
