package org.rmqtt.bridge;

import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.UnresolvedAddressException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Objects;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.rmqtt.api.http.HostAlias;

/** Failures in words for operators. */
public final class Words {
    private static final int LONGEST = 300;

    private Words() {}

    /** What has gone wrong, in one line and without credentials. */
    public static String of(Throwable failure) {
        String words = "";
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            String message = Objects.requireNonNullElse(cause.getMessage(), "");
            if (cause instanceof UnknownHostException || cause instanceof UnresolvedAddressException) {
                return "unknown host: the server's name cannot be resolved";
            }
            if (message.contains("Connection refused")) {
                return "connection refused";
            }
            if (message.contains("unable to find valid certification path")) {
                return "TLS handshake failed: the server's certificate is not signed by a trusted CA";
            }
            if (cause instanceof CertificateExpiredException || cause instanceof CertificateNotYetValidException) {
                return line("TLS handshake failed: the server's certificate "
                        + (cause instanceof CertificateExpiredException ? "has expired" : "is not valid yet") + " ("
                        + message + "), or this machine's clock is wrong");
            }
            if (cause instanceof TimeoutException || cause instanceof SocketTimeoutException) {
                return "timed out waiting for the server";
            }
            words = !message.isEmpty() ? message : cause instanceof ConnectException ? "connection refused" : words;
        }
        // Netty's exception for a connection that is closed during the TLS handshake has no message
        if (words.endsWith("ClosedChannelException") || words.isEmpty() && failure instanceof ClosedChannelException) {
            return "the server closed the connection";
        }
        return line(
                words.isEmpty()
                        ? failure.getClass().getSimpleName()
                        : HostAlias.reveal(words).replaceAll("(?<=://)\\S*@", ""));
    }

    /** The warnings of one bridge, so that none hides another. Empty ones are left out. */
    public static String all(String... warnings) {
        return Stream.of(warnings).filter(each -> !each.isEmpty()).collect(Collectors.joining(". It also "));
    }

    /** Addresses with commas between them, without their credentials. */
    static String servers(String servers) {
        return servers.replaceAll("(^|,)(\\s*[\\w+]+://)?[^,]*@", "$1$2").replaceFirst("\\?.*", "");
    }

    static String line(String text) {
        return (text.length() > LONGEST ? text.substring(0, LONGEST) + "..." : text).replaceAll("\\p{Cntrl}", " ");
    }
}
