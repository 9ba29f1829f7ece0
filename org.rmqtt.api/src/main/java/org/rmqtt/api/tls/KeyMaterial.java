package org.rmqtt.api.tls;

import java.io.ByteArrayInputStream;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.CRLException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * What a server shows and signs with. Files may be PEM with anything around the blocks and in any order, DER, or PKCS#12;
 * certificates and key may share one.
 *
 * @param key the private key
 * @param chain the certificates, that of the key first, then those who issued it as far as the file has them, then the rest
 */
public record KeyMaterial(PrivateKey key, List<X509Certificate> chain) {
    /** The chain is copied. */
    public KeyMaterial {
        chain = List.copyOf(chain);
    }

    /**
     * Reads a certificate and its key.
     *
     * @param certificate the file with the certificates
     * @param key the file with the private key; may be the same
     * @param password that of a PKCS#12 file or of an encrypted key; empty for none
     * @throws IllegalArgumentException if that cannot be used; the message names the file, says what it is, and holds nothing
     *     of a key or a password
     */
    public static KeyMaterial read(Path certificate, Path key, String password) {
        KeyFile certificates = KeyFile.read(certificate);
        KeyFile keys = key.equals(certificate) ? certificates : KeyFile.read(key);
        List<X509Certificate> found = certificates.certificates(password);
        PrivateKey privateKey = keys.key(password);
        for (X509Certificate each : found) {
            if (isPair(privateKey, each)) {
                return new KeyMaterial(privateKey, ordered(each, found));
            }
        }
        throw new IllegalArgumentException("the private key in " + key + " does not match the certificate in "
                + certificate + " (" + found.get(0).getSubjectX500Principal() + ")");
    }

    /**
     * Reads certificates that are trusted.
     *
     * @throws IllegalArgumentException if the file has none; the message names it and says what it is
     */
    public static List<X509Certificate> authorities(Path file) {
        return KeyFile.read(file).certificates("");
    }

    /**
     * The same for a PEM text.
     *
     * @throws IllegalArgumentException if it has no certificate, or a damaged one; the message begins with {@code source}
     */
    public static List<X509Certificate> authorities(String source, String pem) {
        return KeyFile.of(source, pem).certificates("");
    }

    /** The certificate revocation lists that a PEM file has beside its certificates. */
    public static List<X509CRL> revocationLists(Path file) {
        return KeyFile.read(file).revocationLists();
    }

    /**
     * Parses one or more certificate revocation lists in PEM or DER.
     *
     * @throws IllegalArgumentException if there is none; the message begins with {@code source}
     */
    public static List<X509CRL> revocationLists(String source, byte[] content) {
        try {
            List<X509CRL> lists =
                    CertificateFactory.getInstance("X.509").generateCRLs(new ByteArrayInputStream(content)).stream()
                            .map(X509CRL.class::cast)
                            .toList();
            if (lists.isEmpty()) {
                throw new CRLException("it is empty");
            }
            return lists;
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException(source + " is not a certificate revocation list: " + e.getMessage(), e);
        }
    }

    private static boolean isPair(PrivateKey key, X509Certificate certificate) {
        try {
            return PrivateKeys.isPair(key, certificate.getPublicKey());
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    private static List<X509Certificate> ordered(X509Certificate own, List<X509Certificate> found) {
        List<X509Certificate> rest = new ArrayList<>(found);
        List<X509Certificate> chain = new ArrayList<>();
        X509Certificate next = own;
        while (next != null) {
            chain.add(next);
            rest.remove(next);
            next = takeIssuer(next, rest);
        }
        chain.addAll(rest);
        return chain;
    }

    private static X509Certificate takeIssuer(X509Certificate of, List<X509Certificate> candidates) {
        for (Iterator<X509Certificate> each = candidates.iterator(); each.hasNext(); ) {
            X509Certificate candidate = each.next();
            if (candidate.getSubjectX500Principal().equals(of.getIssuerX500Principal())) {
                return candidate;
            }
        }
        return null;
    }

    /** What an operator should know of the validity of the certificates at a time; empty if they are valid. */
    public List<String> warnings(Instant now) {
        List<String> warnings = new ArrayList<>();
        for (X509Certificate each : chain) {
            Instant from = each.getNotBefore().toInstant();
            Instant until = each.getNotAfter().toInstant();
            if (now.isAfter(until)) {
                warnings.add("the certificate of " + each.getSubjectX500Principal() + " expired at " + until);
            } else if (now.isBefore(from)) {
                warnings.add("the certificate of " + each.getSubjectX500Principal() + " is not valid before " + from);
            }
        }
        return warnings;
    }
}
