package org.rmqtt.transport.tls;

import java.nio.ByteBuffer;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.rmqtt.api.tls.KeyMaterial;
import org.rmqtt.api.tls.SubjectNames;

/**
 * Checks that a client that accepts a listener's {@code cert} also accepts its {@code ecdsa_cert}. A ClientHello does not say which CAs
 * the client trusts, and an operator who replaces the first certificate easily forgets the second. Stateless.
 */
final class EcdsaPairing {
    /** The DER encoding of the OIDs id-ecPublicKey and secp256r1. */
    private static final String P256_KEY = "06072a8648ce3d0201" + "06082a8648ce3d030107";

    private static final String AUTHORITY_KEY_ID = "2.5.29.35";
    private static final byte KEY_ID_TAG = (byte) 0x80;

    private EcdsaPairing() {}

    /** Why {@code ecdsa} cannot be served in place of {@code primary}. */
    static Optional<String> problem(KeyMaterial primary, KeyMaterial ecdsa) {
        X509Certificate leaf = ecdsa.chain().get(0);
        if (!HexFormat.of().formatHex(leaf.getPublicKey().getEncoded()).contains(P256_KEY)) {
            return Optional.of("its key is not an ECDSA P-256 key");
        }
        if (!shareCa(primary, ecdsa) && !(isPublic(primary) && isPublic(ecdsa))) {
            return Optional.of("it is from another CA than cert, so clients may not trust it");
        }
        List<String> names = names(leaf);
        List<String> missing = names(primary.chain().get(0)).stream()
                .filter(name -> !names.contains(name))
                .toList();
        return missing.isEmpty()
                ? Optional.empty()
                : Optional.of("it lacks these names of cert: " + String.join(", ", missing));
    }

    private static boolean isPublic(KeyMaterial material) {
        return PublicChains.findPublic(material.chain().subList(0, 1)).isPresent();
    }

    private static boolean shareCa(KeyMaterial one, KeyMaterial other) {
        return path(one).stream().anyMatch(a -> path(other).stream().anyMatch(b -> haveSameIssuer(a, b)));
    }

    /** Without the unrelated certificates of the file, such as the CA of the clients. */
    private static List<X509Certificate> path(KeyMaterial material) {
        return material.chain().subList(0, PublicChains.pathLength(material.chain()));
    }

    /** The name alone does not identify a CA: all those of {@code rmqttd init} have the same. */
    private static boolean haveSameIssuer(X509Certificate one, X509Certificate other) {
        return one.getIssuerX500Principal().equals(other.getIssuerX500Principal())
                && issuerKeyId(one)
                        .flatMap(id -> issuerKeyId(other).map(id::equals))
                        .orElse(true);
    }

    /** The extension is an OCTET STRING with a SEQUENCE, whose optional first element is the identifier (RFC 5280, 4.2.1.1). */
    private static Optional<ByteBuffer> issuerKeyId(X509Certificate certificate) {
        byte[] extension = certificate.getExtensionValue(AUTHORITY_KEY_ID);
        if (extension == null) {
            return Optional.empty();
        }
        int at = contentOffset(extension, contentOffset(extension, 0));
        return at + 2 <= extension.length && extension[at] == KEY_ID_TAG
                ? Optional.of(ByteBuffer.wrap(
                        extension, at + 2, Math.min(extension[at + 1] & 0xFF, extension.length - at - 2)))
                : Optional.empty();
    }

    private static int contentOffset(byte[] der, int element) {
        int length = element + 1 < der.length ? der[element + 1] : 0;
        return element + 2 + (length < 0 ? length & 0x7F : 0);
    }

    /** The subject alternative names, or else the common name. */
    private static List<String> names(X509Certificate certificate) {
        try {
            Collection<List<?>> alternatives = certificate.getSubjectAlternativeNames();
            Stream<?> names = alternatives == null
                    ? Stream.ofNullable(SubjectNames.commonName(certificate.getSubjectX500Principal()))
                    : alternatives.stream().map(name -> name.get(1));
            return names.filter(String.class::isInstance)
                    .map(name -> name.toString().toLowerCase(Locale.ROOT).replaceAll("\\p{Cc}", "?"))
                    .distinct()
                    .toList();
        } catch (CertificateParsingException e) {
            throw new IllegalArgumentException("a certificate has invalid names: " + e.getMessage(), e);
        }
    }
}
