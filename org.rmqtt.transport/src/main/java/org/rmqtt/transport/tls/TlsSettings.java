package org.rmqtt.transport.tls;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.rmqtt.api.tls.KeyMaterial;
import org.rmqtt.api.tls.TlsAlgorithms;

/**
 * The files of a TLS listener; see {@link org.rmqtt.api.tls.KeyMaterial} for what they may be.
 *
 * @param certificate the chain
 * @param key the private key; may be the same file
 * @param keyPassword that of the key or of a PKCS#12 file, or an empty string
 * @param clientAuthorities who may issue clients' certificates; null for those of the own chain
 * @param revocations null unless there are revocation lists beside those in the file of the authorities
 * @param requireClient whether a client must show a certificate
 * @param collectDetails whether details of clients' certificates are kept
 * @param ticketSecret what the keys of session tickets stem from; null for keys of this listener alone
 * @param algorithms the versions and cipher suites
 * @param ecdsa a second certificate, whose key has the same password; null for none
 */
public record TlsSettings(
        Path certificate,
        Path key,
        String keyPassword,
        Path clientAuthorities,
        RevocationSource revocations,
        boolean requireClient,
        boolean collectDetails,
        Path ticketSecret,
        TlsAlgorithms algorithms,
        EcdsaFiles ecdsa) {
    /**
     * Reads who may issue the certificates of clients; nobody if they need none.
     *
     * @throws IllegalArgumentException if that would be a public CA of the own chain
     */
    public List<X509Certificate> trusted(KeyMaterial own) {
        if (!requireClient) {
            return List.of();
        } else if (clientAuthorities != null) {
            return KeyMaterial.authorities(clientAuthorities);
        }
        PublicChains.findPublic(own.chain()).ifPresent(found -> {
            throw new IllegalArgumentException("cross_certificate requires client_ca_certs, because " + certificate
                    + " has a certificate of the public CA "
                    + found.getIssuerX500Principal().getName().replaceAll("\\p{Cc}", "?")
                    + ". Without that key, the listener trusts its own chain, and so all customers of that CA."
                    + " Set client_ca_certs to the CA of your clients");
        });
        return own.chain();
    }

    /** These settings with the second certificate in place of the first. */
    TlsSettings ofEcdsa() {
        return new TlsSettings(
                ecdsa.certificate(),
                ecdsa.key(),
                keyPassword,
                clientAuthorities,
                revocations,
                requireClient,
                collectDetails,
                ticketSecret,
                algorithms,
                null);
    }

    /** All files that are read. */
    List<Path> files() {
        return Stream.of(
                        certificate,
                        key,
                        ecdsa == null ? null : ecdsa.certificate(),
                        ecdsa == null ? null : ecdsa.key(),
                        clientAuthorities,
                        ticketSecret,
                        revocations == null ? null : revocations.file())
                .filter(Objects::nonNull)
                .toList();
    }

    /** Without the password. */
    @Override
    public String toString() {
        return "TlsSettings[" + certificate + ", " + key + ", " + clientAuthorities + ", " + requireClient + ", "
                + collectDetails + ", " + ticketSecret + "]";
    }
}
