package org.rmqtt.transport.tls;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** What a client must offer to get a P-256 certificate. Immutable. */
final class EcdsaRequirements {
    private static final int SECP256R1 = 23;
    private static final int SECP384R1 = 24;
    private static final int ECDSA_SECP256R1_SHA256 = 0x0403;
    private static final int ECDSA_SECP384R1_SHA384 = 0x0503;

    private static final Map<String, Integer> TLS_1_2_SUITES = Map.of(
            "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256", 0xC02B,
            "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384", 0xC02C,
            "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256", 0xCCA9,
            "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA", 0xC009,
            "TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA", 0xC00A,
            "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256", 0xC023,
            "TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA384", 0xC024);

    private static final Map<String, Integer> SIGNATURE_SCHEMES = Map.of(
            "SHA256withRSA", 0x0401,
            "SHA384withRSA", 0x0501,
            "SHA512withRSA", 0x0601,
            "SHA256withECDSA", ECDSA_SECP256R1_SHA256,
            "SHA384withECDSA", ECDSA_SECP384R1_SHA384,
            "SHA512withECDSA", 0x0603,
            "Ed25519", 0x0807);

    private final boolean hasTls13;
    private final int[] cipherSuites;

    /** The signatures in the chain that a client does not already need for the primary certificate. */
    private final int[] chainSignatures;

    /** Takes the listener's TLS versions and enabled cipher suites, by the JDK's names, and both chains. */
    EcdsaRequirements(
            List<String> versions, List<String> suites, List<X509Certificate> primary, List<X509Certificate> ecdsa) {
        hasTls13 = versions.contains("TLSv1.3");
        cipherSuites = codes(suites.stream(), TLS_1_2_SUITES);
        List<String> known = signatures(primary).toList();
        chainSignatures = codes(signatures(ecdsa).filter(name -> !known.contains(name)), SIGNATURE_SCHEMES);
    }

    /** Clients do not verify the signature of a root. */
    private static Stream<String> signatures(List<X509Certificate> chain) {
        return chain.stream()
                .filter(each -> !each.getIssuerX500Principal().equals(each.getSubjectX500Principal()))
                .map(X509Certificate::getSigAlgName);
    }

    private static int[] codes(Stream<String> names, Map<String, Integer> table) {
        return names.map(table::get)
                .filter(Objects::nonNull)
                .mapToInt(Integer::intValue)
                .toArray();
    }

    boolean areMetBy(ClientHello hello) {
        boolean isTls13 = hasTls13 && hello.offersTls13();
        for (int scheme : chainSignatures) {
            // in TLS 1.2, a scheme names no curve
            boolean lacksCurve = !isTls13 && scheme == ECDSA_SECP384R1_SHA384 && !hello.offersGroup(SECP384R1);
            if (lacksCurve || !hello.offersCertificateSignature(scheme)) {
                return false;
            }
        }
        return hello.offersSignature(ECDSA_SECP256R1_SHA256)
                && (isTls13 || (hello.offersGroup(SECP256R1) && hasCommonSuite(hello)));
    }

    private boolean hasCommonSuite(ClientHello hello) {
        for (int suite : cipherSuites) {
            if (hello.offersCipherSuite(suite)) {
                return true;
            }
        }
        return false;
    }
}
