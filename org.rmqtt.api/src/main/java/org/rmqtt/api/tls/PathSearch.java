package org.rmqtt.api.tls;

import java.security.GeneralSecurityException;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * One search for a valid path from a peer's certificate to a trust anchor. The JDK validates each certificate against its issuer. It
 * does not get the whole path, because it would apply its own reading of {@link NameConstraints}.
 */
final class PathSearch {
    private static final String BASIC_CONSTRAINTS = "2.5.29.19";
    private static final int KEY_CERT_SIGN = 5;
    /** The peer, ten intermediate CAs and the anchor. */
    private static final int MAX_LENGTH = 12;

    /** CAs that have signed each other form exponentially many paths. */
    private static final int MAX_SIGNATURE_CHECKS = 100;

    private final List<X509Certificate> anchors;
    private final List<X509Certificate> issuers;
    private final Instant now;
    private int remainingChecks = MAX_SIGNATURE_CHECKS;
    private Optional<String> firstProblem = Optional.empty();

    PathSearch(
            List<X509Certificate> anchors,
            List<X509Certificate> intermediates,
            List<X509Certificate> sent,
            Instant now) {
        this.anchors = anchors;
        this.issuers = Stream.of(anchors, intermediates, sent)
                .flatMap(List::stream)
                .distinct()
                .toList();
        this.now = now;
    }

    /** Extends a path to an anchor; empty if no valid path starts with it. */
    Optional<List<X509Certificate>> complete(List<X509Certificate> path) {
        X509Certificate last = path.get(path.size() - 1);
        if (anchors.contains(last)) {
            Optional<String> problem = problem(path);
            firstProblem = firstProblem.or(() -> problem);
            return problem.isEmpty() ? Optional.of(path) : Optional.empty();
        }
        for (X509Certificate issuer : issuers) {
            if (path.size() < MAX_LENGTH
                    && issuer.getSubjectX500Principal().equals(last.getIssuerX500Principal())
                    && !path.contains(issuer)
                    && remainingChecks-- > 0
                    && hasSigned(issuer, last)) {
                Optional<List<X509Certificate>> found =
                        complete(Stream.concat(path.stream(), Stream.of(issuer)).toList());
                if (found.isPresent()) {
                    return found;
                }
            }
        }
        return Optional.empty();
    }

    /** Why the search has failed, as the rest of a sentence about the peer's certificate. */
    String failure() {
        return firstProblem.orElse("is not issued by a trusted CA");
    }

    /** Starts at the anchor, so that only the constraints of valid CAs are evaluated. */
    private Optional<String> problem(List<X509Certificate> path) {
        Optional<String> problem = invalidDate(path.get(0), now);
        for (int i = path.size() - 1; i > 0 && problem.isEmpty(); i--) {
            X509Certificate issuer = path.get(i);
            List<X509Certificate> below = path.subList(0, i);
            problem = invalidDate(issuer, now)
                    .or(() -> mayIssue(issuer) ? Optional.empty() : Optional.of("may not issue certificates"))
                    .map(text -> "depends on the CA " + name(issuer) + ", which " + text)
                    .or(() -> violation(issuer, below));
        }
        for (int i = 1; i < path.size() && problem.isEmpty(); i++) {
            problem = pkixProblem(path.get(i), path.get(i - 1));
        }
        return problem;
    }

    /** Old and home-made roots have no basic constraints. */
    private boolean mayIssue(X509Certificate issuer) {
        boolean isCa = issuer.getBasicConstraints() >= 0;
        if (anchors.contains(issuer)) {
            return isCa || issuer.getExtensionValue(BASIC_CONSTRAINTS) == null;
        }
        boolean[] usage = issuer.getKeyUsage();
        return isCa && (usage == null || usage[KEY_CERT_SIGN]);
    }

    /** Checks the algorithms, key sizes and critical extensions. */
    private Optional<String> pkixProblem(X509Certificate issuer, X509Certificate issued) {
        try {
            PKIXParameters parameters = new PKIXParameters(Set.of(new TrustAnchor(issuer, null)));
            parameters.setDate(Date.from(now));
            // a CA's link to its policy statement is no reason to refuse its certificates
            parameters.setPolicyQualifiersRejected(false);
            // the JDK's check needs a current CRL of every CA, and may download one
            parameters.setRevocationEnabled(false);
            CertPathValidator.getInstance("PKIX")
                    .validate(CertificateFactory.getInstance("X.509").generateCertPath(List.of(issued)), parameters);
            return Optional.empty();
        } catch (GeneralSecurityException e) {
            return Optional.of("is invalid: " + name(issued) + ": " + e.getMessage());
        }
    }

    /** The constraint of a CA that the path below it violates. Self-issued CA certificates are exempt (RFC 5280, section 6.1). */
    private static Optional<String> violation(X509Certificate authority, List<X509Certificate> below) {
        List<X509Certificate> constrained = below.stream()
                .filter(each -> each.equals(below.get(0))
                        || !each.getSubjectX500Principal().equals(each.getIssuerX500Principal()))
                .toList();
        int pathLength = authority.getBasicConstraints();
        if (pathLength >= 0 && constrained.size() - 1 > pathLength) {
            return Optional.of("violates the path length constraint of the CA " + name(authority));
        }
        return constrained.stream().allMatch(each -> NameConstraints.permit(authority, each, each.equals(below.get(0))))
                ? Optional.empty()
                : Optional.of("violates the name constraints of the CA " + name(authority));
    }

    static boolean hasSigned(X509Certificate issuer, X509Certificate certificate) {
        if (!certificate.getIssuerX500Principal().equals(issuer.getSubjectX500Principal())) {
            return false;
        }
        try {
            certificate.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    static Optional<String> invalidDate(X509Certificate certificate, Instant now) {
        Instant start = certificate.getNotBefore().toInstant();
        Instant end = certificate.getNotAfter().toInstant();
        if (now.isAfter(end)) {
            return Optional.of("expired at " + end);
        }
        return now.isBefore(start) ? Optional.of("is not valid before " + start) : Optional.empty();
    }

    static String name(X509Certificate certificate) {
        return certificate.getSubjectX500Principal().getName().replaceAll("\\p{Cc}", "?");
    }
}
