package org.rmqtt.acme;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayInputStream;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import org.shredzone.acme4j.toolbox.JSON;
import org.shredzone.acme4j.toolbox.JSONBuilder;

/**
 * All that a node persists and shares. Of two states, the one with the later {@link Version} replaces the other.
 *
 * @param account an encoded {@link AccountKey}; empty before the first order
 * @param request the {@link AcmeSettings#request} of the certificate; empty if there is none
 * @param pem the certificate chain, followed by its private key
 * @param attempts the orders since the certificate was issued
 */
record AcmeState(Version version, String account, String request, String pem, Attempts attempts) {
    static final AcmeState EMPTY = new AcmeState(new Version(0, 0), "", "", "", Attempts.NONE);

    /**
     * A newer certificate always wins, so the failures of a node that was cut off do not spread.
     *
     * @param issuedMillis when the certificate was received
     * @param attemptMillis when the latest order since then began or failed
     */
    record Version(long issuedMillis, long attemptMillis) {
        boolean isAfter(Version other) {
            return issuedMillis == other.issuedMillis
                    ? attemptMillis > other.attemptMillis
                    : issuedMillis > other.issuedMillis;
        }

        static Version parse(String text) {
            String[] parts = text.split(" ", 2);
            return new Version(Long.parseLong(parts[0]), Long.parseLong(parts[1]));
        }

        String encode() {
            return issuedMillis + " " + attemptMillis;
        }
    }

    /**
     * Orders for one request that have not succeeded.
     *
     * @param retryAfterMillis the earliest time that the CA allows for the next one
     * @param error why the latest one has failed; empty if none has
     */
    record Attempts(String request, int count, long retryAfterMillis, String error) {
        static final Attempts NONE = new Attempts("", 0, 0, "");
    }

    Attempts attemptsFor(AcmeSettings settings) {
        return attempts.request.equals(settings.request()) ? attempts : Attempts.NONE;
    }

    /** An order counts before it begins, so that a node that keeps crashing backs off too. */
    AcmeState withAttempt(AcmeSettings settings, long now) {
        Attempts before = attemptsFor(settings);
        return with(
                account.isEmpty() ? AccountKey.create().encode() : account,
                new Attempts(settings.request(), before.count + 1, 0, before.error),
                now);
    }

    AcmeState withFailure(String error, long retryAfterMillis, long now) {
        return with(account, new Attempts(attempts.request, attempts.count, retryAfterMillis, error), now);
    }

    private AcmeState with(String accountKey, Attempts next, long now) {
        Version later = new Version(version.issuedMillis, Math.max(now, version.attemptMillis + 1));
        return new AcmeState(later, accountKey, request, pem, next);
    }

    AcmeState withCertificate(String issued, long now) {
        Version later = new Version(Math.max(now, version.issuedMillis + 1), 0);
        return new AcmeState(later, account, attempts.request, issued, Attempts.NONE);
    }

    /** The same state for {@link RenewalSchedule}, with its own times at most at a limit. It must not be merged. */
    AcmeState clampedTo(long millis) {
        Version clamped = new Version(Math.min(version.issuedMillis, millis), Math.min(version.attemptMillis, millis));
        return new AcmeState(clamped, account, request, pem, attempts);
    }

    /** The first certificate of {@link #pem}, which must not be empty. */
    X509Certificate certificate() {
        return certificate(pem);
    }

    /** Throws an {@link IllegalArgumentException} unless the text begins with a certificate. */
    static X509Certificate certificate(String pem) {
        try {
            return (X509Certificate) CertificateFactory.getInstance("X.509")
                    .generateCertificate(new ByteArrayInputStream(pem.getBytes(US_ASCII)));
        } catch (CertificateException e) {
            throw new IllegalArgumentException("the stored certificate is invalid", e);
        }
    }

    String encode() {
        return new JSONBuilder()
                .put("version", version.encode())
                .put("account", account)
                .put("request", request)
                .put("pem", pem)
                .put("attempt_request", attempts.request)
                .put("attempt_count", attempts.count)
                .put("retry_after", Long.toString(attempts.retryAfterMillis))
                .put("error", attempts.error)
                .toString();
    }

    /** The {@link IllegalArgumentException} has no cause, because the parser's message may quote a key. */
    static AcmeState parse(String text) {
        try {
            JSON json = JSON.parse(text);
            AcmeState state = new AcmeState(
                    Version.parse(json.get("version").asString()),
                    json.get("account").asString(),
                    json.get("request").asString(),
                    json.get("pem").asString(),
                    new Attempts(
                            json.get("attempt_request").asString(),
                            json.get("attempt_count").asInt(),
                            Long.parseLong(json.get("retry_after").asString()),
                            json.get("error").asString()));
            if (!state.request.isEmpty()) {
                state.certificate();
            }
            if (!state.account.isEmpty()) {
                AccountKey.parse(state.account);
            }
            return state;
        } catch (RuntimeException e) {
            throw new IllegalArgumentException("the ACME state is corrupt");
        }
    }

    @Override
    public String toString() {
        return "ACME state " + version.encode();
    }
}
