package org.rmqtt.transport.tls;

import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslServerSessionContext;
import io.netty.handler.ssl.OpenSslSessionTicketKey;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lets all listeners that have the same secret resume each other's TLS sessions, on any node and after a restart. Stateless. */
final class SessionTickets {
    private static final Logger LOG = LoggerFactory.getLogger(SessionTickets.class);
    private static final String HMAC = "HmacSHA384";
    private static final String IGNORED =
            "Ignoring ticket_secret_file {}: this listener uses the JDK's TLS provider, which cannot share session ticket keys";
    private static final int LEAST_BYTES = 32;
    private static final int MOST_BYTES = 4096;
    private static final Pattern MARKED_ASCII = Pattern.compile("\\uFEFF(\\p{ASCII}*)");

    /** Of each of the three parts of a key. */
    private static final int PART = 16;

    /** A ticket is valid only under this value, which earlier releases use too. */
    private static final String ID_CONTEXT = "netty";

    private SessionTickets() {}

    /**
     * Gives a context the key that stems from the secret in a file. If the file has a {@link #problem}, the context keeps its random key.
     *
     * @param trusted who may issue the certificates of clients; none if they need none
     */
    static void share(SslContext context, Path file, List<X509Certificate> trusted) {
        byte[] secret;
        try {
            secret = read(file);
        } catch (IllegalArgumentException reportedAsAlarm) {
            return;
        }
        if (!(context.sessionContext() instanceof OpenSslServerSessionContext sessions)) {
            if (OpenSsl.isAvailable()) {
                LOG.warn(IGNORED, file);
            } else {
                // rmqttd init sets the key on every platform, and no setting can help on this one
                LOG.info(IGNORED, file);
            }
            return;
        }
        // Netty's default depends on the listener's certificate, and nodes may have different ones
        sessions.setSessionIdContext(ID_CONTEXT.getBytes(StandardCharsets.US_ASCII));
        byte[] key = derive(secret, trusted);
        sessions.setTicketKeys(new OpenSslSessionTicketKey(
                Arrays.copyOfRange(key, 0, PART),
                Arrays.copyOfRange(key, PART, 2 * PART),
                Arrays.copyOfRange(key, 2 * PART, 3 * PART)));
    }

    /** Why a file cannot be used; the text names it. Blocks. */
    static Optional<String> problem(Path file) {
        try {
            read(file);
            return Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.of(e.getMessage());
        }
    }

    /** A resumed session is not checked again, so a ticket must count only where the same authorities are trusted. */
    private static byte[] derive(byte[] secret, List<X509Certificate> trusted) {
        try {
            Mac mac = Mac.getInstance(HMAC);
            mac.init(new SecretKeySpec(secret, HMAC));
            for (X509Certificate authority : trusted) {
                mac.update(authority.getEncoded());
            }
            return mac.doFinal();
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException("failed to derive a TLS session ticket key: " + e.getMessage(), e);
        }
    }

    /** Without blanks and line ends around it, which editors change. */
    static byte[] read(Path file) {
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            bytes = in.readNBytes(MOST_BYTES + 1);
        } catch (IOException e) {
            throw new IllegalArgumentException("the ticket_secret_file " + file + " cannot be read: " + e, e);
        }
        byte[] secret = decode(bytes).strip().getBytes(StandardCharsets.ISO_8859_1);
        if (secret.length < LEAST_BYTES || bytes.length > MOST_BYTES) {
            throw new IllegalArgumentException("the ticket_secret_file " + file + " must have " + LEAST_BYTES + " to "
                    + MOST_BYTES + " bytes; generate one with openssl rand -hex 32");
        }
        return secret;
    }

    /** An ASCII secret is the same with a byte order mark and in UTF-16. Any other content is binary, with a character per byte. */
    private static String decode(byte[] bytes) {
        return Stream.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)
                .map(charset -> MARKED_ASCII.matcher(new String(bytes, charset)))
                .filter(Matcher::matches)
                .map(text -> text.group(1))
                .findFirst()
                .orElseGet(() -> new String(bytes, StandardCharsets.ISO_8859_1));
    }
}
