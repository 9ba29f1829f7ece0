package org.rmqtt.transport.tls;

import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Locale;
import java.util.Map;
import java.util.Map.Entry;
import javax.net.ssl.SSLException;

/** Why a TLS handshake failed, in plain words. The names are those of BoringSSL and of the JDK. Stateless. */
final class HandshakeFailure {
    private static final Map<String, String> REASONS = Map.ofEntries(
            Map.entry("alert_unknown_ca", "it does not trust the authority of this listener's certificate"),
            Map.entry("alert: unknown_ca", "it does not trust the authority of this listener's certificate"),
            Map.entry("alert_certificate_unknown", "it does not accept this listener's certificate"),
            Map.entry("alert: certificate_unknown", "it does not accept this listener's certificate"),
            Map.entry("alert_bad_certificate", "it does not accept this listener's certificate"),
            Map.entry("alert: bad_certificate", "it does not accept this listener's certificate"),
            Map.entry("alert_certificate_expired", "to it, this listener's certificate has expired"),
            Map.entry("alert: certificate_expired", "to it, this listener's certificate has expired"),
            Map.entry("did_not_return_a_certificate", "it shows no certificate, and this listener wants one"),
            Map.entry("empty client certificate", "it shows no certificate, and this listener wants one"),
            Map.entry(
                    "certificate_verify_failed", "its certificate is not from an authority that this listener trusts"),
            Map.entry("path building failed", "its certificate is not from an authority that this listener trusts"),
            Map.entry("path validation failed", "its certificate is not valid"),
            Map.entry("unsupported_protocol", "its version of TLS is too old or not in tls_versions"),
            Map.entry("wrong_version_number", "it speaks no TLS"),
            Map.entry("http_request", "it speaks HTTP without TLS"),
            Map.entry("not enabled or supported", "its version of TLS is too old or not in tls_versions"),
            Map.entry("no_shared_cipher", "it has no cipher that this listener has"),
            Map.entry("no cipher suites in common", "it has no cipher that this listener has"));

    private HandshakeFailure() {}

    /** The reason as the rest of a sentence about the client, or null if the client has simply gone. */
    static String reason(Throwable failure) {
        String general = null;
        Throwable deepest = failure;
        for (Throwable cause = failure; cause != null; cause = next(cause)) {
            if (cause instanceof NotSslRecordException) {
                return "it speaks no TLS";
            }
            if (cause instanceof SslHandshakeTimeoutException) {
                return "its TLS handshake took too long";
            }
            if (cause instanceof CertificateExpiredException || cause instanceof CertificateNotYetValidException) {
                return "its certificate "
                        + (cause instanceof CertificateExpiredException ? "has expired" : "is not valid yet") + " ("
                        + cause.getMessage() + ")";
            }
            general = general == null ? known(String.valueOf(cause.getMessage()).toLowerCase(Locale.ROOT)) : general;
            deepest = cause.getMessage() == null ? deepest : cause;
        }
        if (deepest instanceof GeneralSecurityException
                && !String.valueOf(deepest.getMessage()).contains("unable to find valid")) {
            return "its certificate is not valid: " + deepest.getMessage();
        }
        return general != null || isGone(failure) ? general : "its TLS handshake failed: " + deepest.getMessage();
    }

    /** With BoringSSL, the trust manager's verdict may be a suppressed exception. */
    private static Throwable next(Throwable failure) {
        return failure.getCause() != null || failure.getSuppressed().length == 0
                ? failure.getCause()
                : failure.getSuppressed()[0];
    }

    private static String known(String message) {
        return REASONS.entrySet().stream()
                .filter(reason -> message.contains(reason.getKey()))
                .map(Entry::getValue)
                .findAny()
                .orElse(null);
    }

    /** An error of the socket, or Netty's word for a client that closes in the middle of the handshake. */
    private static boolean isGone(Throwable failure) {
        boolean isOfTls = failure instanceof SSLException;
        return failure instanceof IOException && !isOfTls
                || isOfTls && String.valueOf(failure.getMessage()).startsWith("Connection closed while");
    }
}
