package org.rmqtt.transport.tls;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.X509CRL;
import java.security.cert.X509CRLEntry;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import javax.security.auth.x500.X500Principal;
import org.rmqtt.transport.tls.ClientTrust.Serial;

/**
 * What a listener retains of the certificate revocation lists of one scope.
 *
 * @param source the file or URL that is expected to provide the list; empty if none is
 * @param version that of the newest list
 */
record AcceptedCrl(Scope scope, String source, Version version, Set<Serial> revoked) {
    private static final String CRL_NUMBER = "2.5.29.20";
    private static final String DELTA_CRL_INDICATOR = "2.5.29.27";
    private static final String ISSUING_DISTRIBUTION_POINT = "2.5.29.28";

    /** The tags and lengths of an OCTET STRING and of the INTEGER in it, which has at most 20 bytes. */
    private static final int NUMBER_OFFSET = 4;

    /**
     * A list supersedes only lists of the same scope (RFC 5280, 5.2.3).
     *
     * @param signer the fingerprint of the trusted key that signed the list; empty if the signature cannot be verified
     * @param partition distinguishes the distribution points and the delta CRLs of one issuer
     */
    record Scope(X500Principal issuer, String signer, String partition) {
        boolean isVerified() {
            return !signer.isEmpty();
        }
    }

    /**
     * Identifies one list of a scope.
     *
     * @param number the CRL number; negative if the list has none
     */
    record Version(BigInteger number, Instant thisUpdate, Instant nextUpdate, String digest) {
        /** Positive if this list supersedes the other one. */
        int order(Version other) {
            int byNumber = number.signum() < 0 || other.number.signum() < 0 ? 0 : number.compareTo(other.number);
            return byNumber != 0 ? byNumber : thisUpdate.compareTo(other.thisUpdate);
        }

        boolean isExpired(Instant now) {
            return nextUpdate.isBefore(now);
        }

        String describe() {
            return (number.signum() < 0 ? "" : "number " + number + ", ") + "issued " + thisUpdate;
        }
    }

    /** Reads a list, and verifies its signature with the trusted CAs. */
    static AcceptedCrl of(X509CRL list, String source, List<X509Certificate> authorities) {
        X500Principal issuer = list.getIssuerX500Principal();
        String signer = authorities.stream()
                .filter(authority -> hasSigned(authority, list))
                .map(AcceptedCrl::fingerprint)
                .findFirst()
                .orElse("");
        byte[] point = list.getExtensionValue(ISSUING_DISTRIBUTION_POINT);
        String partition = (point == null ? "" : sha256(point))
                + (list.getExtensionValue(DELTA_CRL_INDICATOR) == null ? "" : " delta");
        Set<Serial> revoked = new HashSet<>();
        for (X509CRLEntry entry :
                Objects.<Set<? extends X509CRLEntry>>requireNonNullElse(list.getRevokedCertificates(), Set.of())) {
            revoked.add(new Serial(
                    Objects.requireNonNullElse(entry.getCertificateIssuer(), issuer), entry.getSerialNumber()));
        }
        return new AcceptedCrl(new Scope(issuer, signer, partition), source, versionOf(list), revoked);
    }

    private static Version versionOf(X509CRL list) {
        byte[] number = list.getExtensionValue(CRL_NUMBER);
        try {
            return new Version(
                    number == null || number.length <= NUMBER_OFFSET
                            ? BigInteger.ONE.negate()
                            : new BigInteger(1, number, NUMBER_OFFSET, number.length - NUMBER_OFFSET),
                    list.getThisUpdate().toInstant(),
                    list.getNextUpdate() == null
                            ? Instant.MAX
                            : list.getNextUpdate().toInstant(),
                    sha256(list.getTBSCertList()));
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException("a CRL cannot be encoded: " + e.getMessage(), e);
        }
    }

    static boolean hasSigned(X509Certificate authority, X509CRL list) {
        if (!list.getIssuerX500Principal().equals(authority.getSubjectX500Principal())) {
            return false;
        }
        try {
            list.verify(authority.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    /** The value of {@link Scope#signer} for the lists of this CA. */
    static String fingerprint(X509Certificate authority) {
        return sha256(authority.getPublicKey().getEncoded());
    }

    private static String sha256(byte[] content) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** The revocations of both, with the newer version and the other's source. */
    AcceptedCrl plus(AcceptedCrl other) {
        Set<Serial> both = new HashSet<>(revoked);
        both.addAll(other.revoked);
        return new AcceptedCrl(scope, other.source, other.version.order(version) > 0 ? other.version : version, both);
    }

    /** The same revocations, which no source has to provide any longer. */
    AcceptedCrl retired() {
        return new AcceptedCrl(scope, "", version, revoked);
    }
}
