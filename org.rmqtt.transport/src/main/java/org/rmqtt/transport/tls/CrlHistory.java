package org.rmqtt.transport.tls;

import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.rmqtt.transport.tls.AcceptedCrl.Scope;

/**
 * The revocations that one setting of a listener has provided so far. Any accepted list adds revocations. Only a newer, unexpired
 * list of the same scope with a verified signature removes one. Immutable.
 */
record CrlHistory(List<AcceptedCrl> lists) {
    static final CrlHistory EMPTY = new CrlHistory(List.of());

    /** Counts lists and revoked certificates. The largest source that is read has less than half as many. */
    private static final int MAX_ENTRIES = 2_000_000;

    /**
     * The content of a source.
     *
     * @param requiresSignature whether a list is ignored unless a trusted CA has signed it
     */
    record Update(String source, List<X509CRL> lists, List<X509Certificate> authorities, boolean requiresSignature) {
        /** Whether a trusted CA has signed each list. */
        boolean isSigned() {
            return lists.stream()
                    .allMatch(list -> authorities.stream().anyMatch(each -> AcceptedCrl.hasSigned(each, list)));
        }
    }

    /** Whether a list has been read from this source. */
    boolean knows(String source) {
        return lists.stream().anyMatch(list -> list.source().equals(source));
    }

    /** The lists that one of these CAs has signed, as lists that no source has to provide. */
    CrlHistory signedBy(List<X509Certificate> authorities) {
        List<String> signers =
                authorities.stream().map(AcceptedCrl::fingerprint).toList();
        return new CrlHistory(lists.stream()
                .filter(list -> signers.contains(list.scope().signer()))
                .map(AcceptedCrl::retired)
                .toList());
    }

    /** The revocations of both. */
    CrlHistory plus(CrlHistory other) {
        Map<Scope, AcceptedCrl> both = new LinkedHashMap<>();
        Stream.concat(lists.stream(), other.lists.stream())
                .forEach(list -> both.merge(list.scope(), list, AcceptedCrl::plus));
        return new CrlHistory(List.copyOf(both.values()));
    }

    /**
     * The history after an update.
     *
     * @param problems gets what is wrong with the update
     * @throws IllegalArgumentException if the history would become too large
     */
    CrlHistory with(Update update, Instant now, Consumer<String> problems) {
        Map<Scope, AcceptedCrl> offered = offered(update, problems);
        List<AcceptedCrl> next = new ArrayList<>();
        Map<Scope, AcceptedCrl> added = new LinkedHashMap<>(offered);
        for (AcceptedCrl known : lists) {
            AcceptedCrl fresh = added.remove(known.scope());
            next.add(
                    fresh == null
                            ? missing(known, update, offered.keySet(), problems)
                            : merged(known, fresh, now, problems));
        }
        next.addAll(added.values());
        if (next.stream().mapToLong(list -> 1L + list.revoked().size()).sum() > MAX_ENTRIES) {
            throw new IllegalArgumentException(
                    update.source() + " would raise the number of revoked certificates above " + MAX_ENTRIES);
        }
        return new CrlHistory(List.copyOf(next));
    }

    private static Map<Scope, AcceptedCrl> offered(Update update, Consumer<String> problems) {
        Map<Scope, AcceptedCrl> offered = new LinkedHashMap<>();
        for (X509CRL list : update.lists()) {
            AcceptedCrl read = AcceptedCrl.of(list, update.source(), update.authorities());
            Scope scope = read.scope();
            // a file may hold the list of an intermediate CA that only the clients present
            boolean mustVerify = update.requiresSignature()
                    || update.authorities().stream()
                            .anyMatch(each -> each.getSubjectX500Principal().equals(scope.issuer()));
            if (mustVerify && !scope.isVerified()) {
                problems.accept(name(read) + " is not signed by a certificate of client_ca_certs");
            }
            if (scope.isVerified() || !update.requiresSignature()) {
                offered.merge(scope, read, AcceptedCrl::plus);
            }
        }
        return offered;
    }

    private static AcceptedCrl merged(AcceptedCrl known, AcceptedCrl fresh, Instant now, Consumer<String> problems) {
        int order = fresh.version().order(known.version());
        if (order > 0 && fresh.scope().isVerified() && !fresh.version().isExpired(now)) {
            return fresh;
        }
        if (order <= 0 && !fresh.version().equals(known.version())) {
            problems.accept(name(fresh) + " (" + fresh.version().describe() + ") is not newer than the one in effect ("
                    + known.version().describe() + ")");
        }
        return known.plus(fresh);
    }

    private static AcceptedCrl missing(
            AcceptedCrl known, Update update, Collection<Scope> offered, Consumer<String> problems) {
        Scope scope = known.scope();
        boolean isExpected = scope.isVerified()
                ? update.authorities().stream().map(AcceptedCrl::fingerprint).anyMatch(scope.signer()::equals)
                : offered.stream()
                        .noneMatch(each -> each.isVerified() && each.issuer().equals(scope.issuer()));
        if (!isExpected || !known.source().equals(update.source())) {
            return known.retired();
        }
        problems.accept(name(known) + " is missing");
        return known;
    }

    /** A message for each list of a source that is past its next update time. */
    List<String> expired(String source, Instant now) {
        return lists.stream()
                .filter(list -> list.source().equals(source) && list.version().isExpired(now))
                .map(list -> name(list) + " expired at " + list.version().nextUpdate())
                .toList();
    }

    private static String name(AcceptedCrl list) {
        return "the CRL of " + list.scope().issuer() + " in " + list.source();
    }
}
