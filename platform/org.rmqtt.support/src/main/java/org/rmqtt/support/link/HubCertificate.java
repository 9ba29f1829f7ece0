package org.rmqtt.support.link;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.rmqtt.api.config.KeyCatalog;
import org.rmqtt.api.tls.KeyMaterial;
import org.rmqtt.api.tls.SubjectNames;

/**
 * The certificate that a site gets from a listener.
 *
 * @param chain the server's certificate first
 * @param localCas the certificates in {@code ca.pem}, where {@code rmqttd init} writes its CA
 * @param isFromAcme whether {@code rmqtt-acme} replaces it by a public one
 */
record HubCertificate(List<X509Certificate> chain, List<X509Certificate> localCas, boolean isFromAcme) {
    private static final String CA_FILE = "ca.pem";
    private static final int DNS_NAME = 2;
    private static final int IP_ADDRESS = 7;
    private static final int PEM_COLUMNS = 64;

    /**
     * What a site trusts.
     *
     * @param pem certificates; empty for none
     * @param publicRoots whether it also trusts the authorities of its JDK
     */
    record Trust(String pem, boolean publicRoots) {
        static final Trust PUBLIC = new Trust("", true);

        /** Only the certificates of a PEM text, without any private key that is beside them. */
        static Trust only(String text) {
            return new Trust(encode(KeyMaterial.authorities("the CA", text)), false);
        }
    }

    /** Empty, with a warning, if the file cannot be read. */
    static Optional<HubCertificate> read(LinkStore store, String fileName, List<String> warnings) {
        try {
            if (fileName.isBlank()) {
                throw new IllegalArgumentException("the listener has no cert");
            }
            Path file = store.file(fileName);
            List<X509Certificate> localCas = Stream.of(file.resolveSibling(CA_FILE), store.file(CA_FILE))
                    .filter(Files::isReadable)
                    .flatMap(each -> KeyMaterial.authorities(each).stream())
                    .toList();
            Object acme = store.properties()
                    .getOrDefault(KeyCatalog.pid("rmqtt-acme"), Map.of())
                    .get("file");
            return Optional.of(new HubCertificate(KeyMaterial.authorities(file), localCas, fileName.equals(acme)));
        } catch (IllegalArgumentException e) {
            warnings.add("failed to read the listener's certificate, so its names and its CA are unknown: "
                    + e.getMessage());
            return Optional.empty();
        }
    }

    /** The DNS names and IP addresses that it is valid for. */
    List<String> names() {
        List<String> names = new ArrayList<>();
        try {
            Collection<List<?>> all = chain.get(0).getSubjectAlternativeNames();
            for (List<?> name : Objects.requireNonNullElse(all, List.<List<?>>of())) {
                if (List.of(DNS_NAME, IP_ADDRESS).contains(name.get(0))) {
                    names.add(String.valueOf(name.get(1)));
                }
            }
        } catch (CertificateParsingException e) {
            throw new IllegalArgumentException("the listener's certificate has invalid names: " + e.getMessage(), e);
        }
        return names.isEmpty()
                ? Stream.ofNullable(SubjectNames.commonName(chain.get(0).getSubjectX500Principal()))
                        .filter(name -> name.matches("[\\w*.-]+"))
                        .toList()
                : names.stream().distinct().toList();
    }

    /** For a host as a URL has it. */
    boolean isValidFor(String host) {
        String wanted = normalized(host);
        return names().stream()
                .map(name -> name.toLowerCase(Locale.ROOT))
                .anyMatch(name -> name.equals(wanted) || name.equals(wanted.replaceFirst("^[^.]+", "*")));
    }

    private static String normalized(String host) {
        try {
            // an address in brackets is parsed, and never looked up
            return host.startsWith("[") ? InetAddress.getByName(host).getHostAddress() : host.toLowerCase(Locale.ROOT);
        } catch (UnknownHostException e) {
            return host;
        }
    }

    /** The private CA alone, or else the public ones. */
    Trust trust(List<String> warnings) {
        if (issuerAmong(publicRoots()).isPresent()) {
            return Trust.PUBLIC;
        }
        X509Certificate top = chain.get(chain.size() - 1);
        Optional<X509Certificate> ca = issuerAmong(localCas)
                .or(() -> Optional.of(top).filter(any -> chain.size() > 1 || isIssuedBy(top, top)));
        if (ca.isEmpty()) {
            warnings.add("the certificate's CA, " + SubjectNames.of(top.getIssuerX500Principal())
                    + ", is neither public nor in " + CA_FILE + "; set root_cert in the site's file, or pass --ca");
            return Trust.PUBLIC;
        }
        return new Trust(encode(List.of(ca.get())), isFromAcme);
    }

    private Optional<X509Certificate> issuerAmong(List<X509Certificate> candidates) {
        return candidates.stream()
                .filter(ca -> chain.stream().anyMatch(each -> isIssuedBy(each, ca)))
                .findFirst();
    }

    private static boolean isIssuedBy(X509Certificate certificate, X509Certificate ca) {
        if (!certificate.getIssuerX500Principal().equals(ca.getSubjectX500Principal())) {
            return false;
        }
        try {
            certificate.verify(ca.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    private static List<X509Certificate> publicRoots() {
        try {
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init((KeyStore) null);
            return List.of(((X509TrustManager) factory.getTrustManagers()[0]).getAcceptedIssuers());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("failed to read the JDK's trust store: " + e.getMessage(), e);
        }
    }

    private static String encode(List<X509Certificate> certificates) {
        return certificates.stream().map(HubCertificate::encode).collect(Collectors.joining());
    }

    private static String encode(X509Certificate certificate) {
        try {
            return "-----BEGIN CERTIFICATE-----\n"
                    + Base64.getMimeEncoder(PEM_COLUMNS, "\n".getBytes(US_ASCII))
                            .encodeToString(certificate.getEncoded())
                    + "\n-----END CERTIFICATE-----\n";
        } catch (CertificateEncodingException e) {
            throw new IllegalArgumentException("the CA's certificate is invalid: " + e.getMessage(), e);
        }
    }
}
