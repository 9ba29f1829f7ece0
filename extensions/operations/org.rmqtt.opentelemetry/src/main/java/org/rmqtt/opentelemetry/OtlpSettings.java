package org.rmqtt.opentelemetry;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.rmqtt.api.config.ConfigValues;
import org.rmqtt.api.config.Settings;
import org.rmqtt.api.http.HostAlias;
import org.rmqtt.api.http.HttpCalls;

/**
 * The checked settings.
 *
 * @param endpoint where the figures go
 * @param interval the pause between two exports
 * @param timeout how long one may take
 * @param headers what is sent along, by name; secret
 * @param compression {@code none} or {@code gzip}
 * @param authorities the certificates to trust, in PEM, or an empty string for those of Java
 */
record OtlpSettings(
        URI endpoint,
        Duration interval,
        Duration timeout,
        Map<String, String> headers,
        String compression,
        String authorities) {
    /** A name as HTTP has it; a value without characters that could begin another header. */
    private static final Pattern HEADER =
            Pattern.compile("\\s*([!#$%&'*+.^_`|~0-9A-Za-z-]+)\\s*=\\s*([\\x20-\\x7e]*?)\\s*");

    /** Those that the exporter and Java set. */
    private static final Set<String> TAKEN =
            Set.of("connection", "content-encoding", "content-length", "content-type", "expect", "host", "upgrade");

    private static final Settings CHECK = new Settings(OpenTelemetry.PID);

    /**
     * Checks a configuration.
     *
     * @throws IllegalArgumentException if a value cannot be; the message names the key, what is allowed, and the value if it
     *     is no secret
     */
    static OtlpSettings of(Map<String, ?> properties) {
        OpenTelemetry.Config config = CHECK.as(OpenTelemetry.Config.class, properties);
        return new OtlpSettings(
                endpoint(config.endpoint()),
                ConfigValues.parseDuration(config.interval()),
                ConfigValues.parseDuration(config.timeout()),
                headers(config.headers()),
                config.compression(),
                authorities(config.ca__certificate()));
    }

    /** The endpoint for log lines. */
    String collector() {
        return HostAlias.reveal(endpoint.toString());
    }

    static URI endpoint(String text) {
        URI uri;
        try {
            uri = HttpCalls.url(text);
        } catch (IllegalArgumentException e) {
            throw badEndpoint(text);
        }
        if (uri.getRawUserInfo() != null || uri.getRawQuery() != null || uri.getRawFragment() != null) {
            throw badEndpoint(text);
        }
        return uri;
    }

    /** What stands before an at sign may be a password, also in a text that is no URI. */
    private static IllegalArgumentException badEndpoint(String text) {
        return text.contains("@")
                ? new IllegalArgumentException(
                        OpenTelemetry.PID + ": endpoint: it must not contain credentials; put them in headers")
                : CHECK.bad("endpoint", text, "it must be http://host:port/path or https://host:port/path");
    }

    static Map<String, String> headers(String[] texts) {
        Map<String, String> headers = new LinkedHashMap<>();
        for (int i = 0; i < texts.length; i++) {
            Matcher matcher = HEADER.matcher(texts[i]);
            String entry = OpenTelemetry.PID + ": headers, entry " + (i + 1) + " (not shown, it may be a secret): ";
            if (!matcher.matches()) {
                throw new IllegalArgumentException(entry
                        + "it must be name=value, with a name of letters, digits and hyphens and a value in ASCII");
            }
            String name = matcher.group(1).toLowerCase(Locale.ROOT);
            if (TAKEN.contains(name)) {
                throw new IllegalArgumentException(entry + name + " cannot be set");
            }
            if (headers.put(name, matcher.group(2)) != null) {
                throw new IllegalArgumentException(entry + name + " must not be repeated");
            }
        }
        return headers;
    }

    static String authorities(String file) {
        if (file.isEmpty()) {
            return "";
        }
        String allowed = "it must be a readable PEM file with certificates";
        try {
            byte[] pem = Files.readAllBytes(Path.of(file));
            if (CertificateFactory.getInstance("X.509")
                    .generateCertificates(new ByteArrayInputStream(pem))
                    .isEmpty()) {
                throw CHECK.bad("ca_certificate", file, allowed);
            }
            return new String(pem, StandardCharsets.US_ASCII);
        } catch (IOException | CertificateException e) {
            throw CHECK.bad("ca_certificate", file, allowed + " (" + e + ")");
        }
    }
}
