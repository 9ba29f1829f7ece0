package org.rmqtt.transport.tls;

import io.netty.handler.ssl.SslContext;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.tls.KeyMaterial;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The second certificate of a listener. While it is unusable, all clients get the primary one. One thread at a time reloads it, and any
 * may read it.
 */
final class EcdsaCertificate {
    private static final Logger LOG = LoggerFactory.getLogger(EcdsaCertificate.class);

    private final String listener;
    private final TlsSettings settings;
    private volatile @Nullable Loaded loaded;
    private volatile @Nullable String failure;

    private record Loaded(
            KeyMaterial material,
            SslContext usual,
            SslContext fragmenting,
            EcdsaRequirements requirements,
            Instant validFrom,
            Instant validUntil) {
        boolean isValid(Instant now) {
            return !now.isBefore(validFrom) && !now.isAfter(validUntil);
        }
    }

    /** Takes the settings of a listener that has such a certificate. */
    EcdsaCertificate(String listener, TlsSettings settings) {
        this.listener = listener;
        this.settings = settings.ofEcdsa();
    }

    /** Reads the files; blocks. Takes the active primary certificate and client CAs. */
    void reload(KeyMaterial primary, List<X509Certificate> trusted) {
        try {
            loaded = load(
                    KeyMaterial.read(settings.certificate(), settings.key(), settings.keyPassword()), primary, trusted);
            failure = null;
        } catch (RuntimeException e) {
            loaded = loadPrevious(primary, trusted);
            failure = e.getMessage();
        }
        problem(Instant.now()).ifPresent(text -> LOG.error("{}", text));
    }

    /** Its old contexts will not do: the primary certificate, the client CAs or the ticket secret may have changed. */
    private @Nullable Loaded loadPrevious(KeyMaterial primary, List<X509Certificate> trusted) {
        Loaded previous = loaded;
        try {
            return previous == null ? null : load(previous.material, primary, trusted);
        } catch (RuntimeException e) {
            return null;
        }
    }

    private Loaded load(KeyMaterial own, KeyMaterial primary, List<X509Certificate> trusted) {
        EcdsaPairing.problem(primary, own).ifPresent(problem -> {
            throw new IllegalArgumentException(problem);
        });
        SslContext usual = TlsContexts.build(own, settings, trusted);
        SslContext fragmenting = TlsContexts.fragmenting(usual, own, settings, trusted);
        List<String> suites = usual.cipherSuites().stream()
                .filter(fragmenting.cipherSuites()::contains)
                .toList();
        return new Loaded(
                own,
                usual,
                fragmenting,
                new EcdsaRequirements(settings.algorithms().versions(), suites, primary.chain(), own.chain()),
                Collections.max(own.chain().stream()
                        .map(each -> each.getNotBefore().toInstant())
                        .toList()),
                firstToExpire(own).getNotAfter().toInstant());
    }

    private static X509Certificate firstToExpire(KeyMaterial material) {
        return Collections.min(material.chain(), Comparator.comparing(X509Certificate::getNotAfter));
    }

    /** The certificate of the chain that expires first; empty if the chain is not being served. */
    Optional<X509Certificate> firstToExpire(Instant now) {
        return Optional.ofNullable(loaded).filter(each -> each.isValid(now)).map(each -> firstToExpire(each.material));
    }

    /** Null if this client gets the primary certificate. */
    @Nullable
    SslContext contextFor(ClientHello hello, Instant now) {
        Loaded current = loaded;
        if (current == null || !current.isValid(now) || !current.requirements.areMetBy(hello)) {
            return null;
        }
        return hello.maxFragmentLength() == 0 ? current.usual : current.fragmenting;
    }

    /** The text of an alarm. Does not block. */
    Optional<String> problem(Instant now) {
        Loaded current = loaded;
        String effect = current != null && current.isValid(now)
                ? "the previous ECDSA certificate stays active"
                : "all clients get the certificate of cert";
        String remedy = current != null && now.isBefore(current.validFrom)
                ? "Check the system clock"
                : "Replace the file, or set ecdsa_cert = \"\"";
        return Optional.ofNullable(failure)
                .or(() -> Optional.ofNullable(current)
                        .flatMap(each -> each.material.warnings(now).stream().findFirst()))
                .map(cause -> "Listener " + listener + " cannot use ecdsa_cert " + settings.certificate() + ": " + cause
                        + "; " + effect + ". " + remedy);
    }
}
