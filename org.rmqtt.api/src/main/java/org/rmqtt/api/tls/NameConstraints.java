package org.rmqtt.api.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Applies the name constraints of a CA (RFC 5280, section 4.2.1.10) as OpenSSL does. The JDK takes a common name such as {@code pump-17}
 * for a host, even that of a CA, so it gets only the constraints on other forms of names. Stateless.
 */
final class NameConstraints {
    private static final String NAME_CONSTRAINTS = "2.5.29.30";
    private static final String ALTERNATIVE_NAMES = "2.5.29.17";
    private static final byte PERMITTED = (byte) 0xA0;
    private static final byte DNS_NAME = (byte) 0x82;
    private static final byte IP_ADDRESS = (byte) 0x87;

    private NameConstraints() {}

    static boolean arePresent(X509Certificate authority) {
        return authority.getExtensionValue(NAME_CONSTRAINTS) != null;
    }

    /** Malformed constraints or names permit nothing. */
    static boolean permit(X509Certificate authority, X509Certificate issued, boolean isLeaf) {
        try {
            for (Der.Value subtrees : extension(authority, NAME_CONSTRAINTS)) {
                if (!satisfies(issued, isLeaf, subtrees)) {
                    return false;
                }
            }
            return true;
        } catch (IOException | IndexOutOfBoundsException | UnsupportedOperationException e) {
            return false;
        }
    }

    /** Checks either the permitted or the excluded subtrees. */
    private static boolean satisfies(X509Certificate issued, boolean isLeaf, Der.Value subtrees) throws IOException {
        List<Der.Value> names = extension(issued, ALTERNATIVE_NAMES);
        boolean hasAddress = names.stream().anyMatch(name -> name.tag() == IP_ADDRESS);
        List<String> domains = new ArrayList<>();
        ByteArrayOutputStream others = new ByteArrayOutputStream();
        for (Der.Value subtree : subtrees.parts()) {
            Der.Value base = subtree.parts().get(0);
            if (base.tag() == DNS_NAME) {
                domains.add(new String(base.content(), ISO_8859_1));
            } else if (base.tag() != IP_ADDRESS || hasAddress) {
                others.writeBytes(Der.value(Der.SEQUENCE, subtree.content()));
            }
        }
        X509CertSelector selector = new X509CertSelector();
        if (others.size() > 0) {
            selector.setNameConstraints(Der.value(Der.SEQUENCE, Der.value(subtrees.tag(), others.toByteArray())));
        }
        boolean mustMatch = subtrees.tag() == PERMITTED;
        return selector.match(issued)
                && (domains.isEmpty()
                        || hosts(issued, isLeaf, names).allMatch(host -> isWithin(host, domains) == mustMatch));
    }

    private static List<Der.Value> extension(X509Certificate certificate, String identifier) {
        byte[] value = certificate.getExtensionValue(identifier);
        return value == null
                ? List.of()
                : Der.Value.of(Der.Value.of(value).content()).parts();
    }

    /** Common names count only in a leaf without DNS names. */
    private static Stream<String> hosts(X509Certificate issued, boolean isLeaf, List<Der.Value> names) {
        List<String> hosts = names.stream()
                .filter(name -> name.tag() == DNS_NAME)
                .map(name -> new String(name.content(), ISO_8859_1))
                .toList();
        return hosts.isEmpty() && isLeaf
                ? SubjectNames.commonNames(issued.getSubjectX500Principal()).filter(NameConstraints::isQualifiedHost)
                : hosts.stream();
    }

    private static boolean isQualifiedHost(String name) {
        return name.contains(".")
                && Stream.of(name.split("\\.", -1)).allMatch(label -> label.matches("\\w([\\w-]*\\w)?"));
    }

    /** A domain with a leading dot contains only its subdomains, and an empty one every host. */
    private static boolean isWithin(String host, List<String> domains) {
        String name = host.toLowerCase(Locale.ROOT);
        return domains.stream()
                .map(domain -> domain.toLowerCase(Locale.ROOT))
                .anyMatch(domain -> domain.isEmpty()
                        || name.equals(domain)
                        || name.endsWith(domain.startsWith(".") ? domain : "." + domain));
    }
}
