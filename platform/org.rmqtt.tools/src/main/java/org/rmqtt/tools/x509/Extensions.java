package org.rmqtt.tools.x509;

import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.CRLNumber;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.util.IPAddress;

/** The extensions of the CA's certificates and CRLs (RFC 5280, 4.2 and 5.2). */
final class Extensions {
    private static final String DOTTED_NUMBERS = "[\\d.]+";
    private static final String OCTET = "(25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)";

    private Extensions() {}

    static List<Extension> ofCa() throws IOException {
        return List.of(
                Extension.create(Extension.basicConstraints, true, new BasicConstraints(true)),
                Extension.create(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign)));
    }

    static List<Extension> ofDevice() throws IOException {
        return List.of(usage(KeyPurposeId.id_kp_clientAuth));
    }

    /** BearSSL and Mbed TLS 2 compare an address only with the DNS names, so each IPv4 address is also listed as one. */
    static List<Extension> ofServer(List<String> hosts) throws IOException {
        Stream<GeneralName> names = hosts.stream()
                .map(host -> host.matches(DOTTED_NUMBERS) || host.contains(":") ? address(host) : dnsName(host));
        Stream<GeneralName> addressesAsNames =
                hosts.stream().filter(host -> host.matches(DOTTED_NUMBERS)).map(Extensions::dnsName);
        GeneralNames all =
                new GeneralNames(Stream.concat(names, addressesAsNames).toArray(GeneralName[]::new));
        return List.of(
                usage(KeyPurposeId.id_kp_serverAuth), Extension.create(Extension.subjectAlternativeName, false, all));
    }

    private static Extension usage(KeyPurposeId purpose) throws IOException {
        return Extension.create(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purpose));
    }

    private static GeneralName dnsName(String host) {
        if (!host.matches("[A-Za-z0-9][A-Za-z0-9-]*(\\.[A-Za-z0-9][A-Za-z0-9-]*)*")) {
            throw new IllegalArgumentException(host + " is not a host name");
        }
        return new GeneralName(GeneralName.dNSName, host);
    }

    /** Leading zeros are refused, because some clients read them as octal. */
    private static GeneralName address(String host) {
        if (!IPAddress.isValidIPv6(host) && !host.matches(OCTET + "(\\." + OCTET + "){3}")) {
            throw new IllegalArgumentException(host + " is not an IP address");
        }
        return new GeneralName(GeneralName.iPAddress, host);
    }

    static Extension subjectKeyId(PublicKey key) throws GeneralSecurityException, IOException {
        return Extension.create(
                Extension.subjectKeyIdentifier, false, new JcaX509ExtensionUtils().createSubjectKeyIdentifier(key));
    }

    /** Verifiers compare it with the CA's own identifier, however that was computed. */
    static Extension authorityKeyId(X509Certificate ca) throws GeneralSecurityException, IOException {
        byte[] own = ca.getExtensionValue(Extension.subjectKeyIdentifier.getId());
        SubjectKeyIdentifier id = own == null
                ? new JcaX509ExtensionUtils().createSubjectKeyIdentifier(ca.getPublicKey())
                : SubjectKeyIdentifier.getInstance(JcaX509ExtensionUtils.parseExtensionValue(own));
        return Extension.create(
                Extension.authorityKeyIdentifier, false, new AuthorityKeyIdentifier(id.getKeyIdentifier()));
    }

    /** 0 if the list has none. */
    static BigInteger crlNumberOf(X509CRL list) throws IOException {
        byte[] value = list.getExtensionValue(Extension.cRLNumber.getId());
        return value == null
                ? BigInteger.ZERO
                : CRLNumber.getInstance(JcaX509ExtensionUtils.parseExtensionValue(value))
                        .getCRLNumber();
    }
}
