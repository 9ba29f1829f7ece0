package org.rmqtt.transport.listener;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.transport.codec.Bytes.connect;

import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.math.BigInteger;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.transport.fixture.TestCertificates;

/** A listener admits the same chains of root, issuing CA and device as {@code openssl verify}, and so as Mosquitto. */
@Tag("long")
class OpenSslVerdictsTest {
    private static final TestCertificates SERVER = new TestCertificates("authority");

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    # root                   | issuing CA                | device                              | its extension           | admitted
                    permit dns plant.example | none                      | CN=pump-17                          | none                    | true
                    permit dns plant.example | none                      | CN=Pump v1.2                        | none                    | true
                    permit dns plant.example | none                      | CN=a.PLANT.example                  | none                    | true
                    permit dns plant.example | none                      | CN=a_b.eggplant.example             | none                    | false
                    permit dns plant.example | none                      | CN=other.example,CN=a.plant.example | none                    | false
                    permit dns plant.example | san dns other.example     | CN=pump-17                          | none                    | false
                    none                     | permit dns plant.example  | CN=pump-17                          | none                    | true
                    none                     | permit dns plant.example  | CN=pump-17                          | server-only             | false
                    none                     | permit dns plant.example  | CN=pump-17                          | san dns pump-17         | false
                    none                     | permit dns .plant.example | CN=other.example                    | san dns a.plant.example | true
                    none                     | permit dns .plant.example | CN=plant.example                    | none                    | false
                    none                     | exclude dns plant.example | CN=a.plant.example                  | none                    | false
                    none                     | exclude dns plant.example | CN=other.example                    | none                    | true
                    none                     | permit ip 10.0.0.0/8      | CN=192.0.2.1                        | none                    | true
                    none                     | permit ip 10.0.0.0/8      | CN=pump-17                          | san ip 192.0.2.1        | false
                    client-only              | client-only               | CN=pump-17                          | client-only             | true
                    none                     | server-only               | CN=pump-17                          | client-only             | false
                    server-only              | none                      | CN=pump-17                          | none                    | false
                    not-a-ca                 | none                      | CN=pump-17                          | none                    | false
                    permit dns plant.example | not-a-ca                  | CN=pump-17                          | none                    | false
                    permit dns plant.example | no-cert-sign              | CN=pump-17                          | none                    | false
                    permit dns plant.example | unknown                   | CN=pump-17                          | none                    | false
                    """)
    void agreesWithOpenSsl(String ofRoot, String ofIssuer, String subject, String ofDevice, boolean isAdmitted)
            throws Exception {
        X509Bundle root = issue("CN=root", null, true, ofRoot);
        X509Bundle device = issue(subject, issue("CN=ca.other.example", root, true, ofIssuer), false, ofDevice);
        String ca = Files.writeString(directory.resolve("ca"), root.getCertificatePEM())
                .toString();
        String chain = Files.writeString(directory.resolve("chain"), device.getCertificatePathPEM())
                .toString();

        Process openssl = new ProcessBuilder(
                        "openssl", "verify", "-purpose", "sslclient", "-CAfile", ca, "-untrusted", chain, chain)
                .redirectErrorStream(true)
                .start();
        String verdict = new String(openssl.getInputStream().readAllBytes(), UTF_8);
        assertThat(openssl.waitFor() == 0).as("OpenSSL: %s", verdict).isEqualTo(isAdmitted);
        assertThat(admits(ca, device)).isEqualTo(isAdmitted);
    }

    private boolean admits(String ca, X509Bundle device) throws Exception {
        Path cert = directory.resolve("cert");
        Path key = directory.resolve("key");
        TestCertificates.write(SERVER.server("server"), cert, key);
        try (Listening server = new Listening(
                        "kind",
                        "tls",
                        "cert",
                        cert.toString(),
                        "key",
                        key.toString(),
                        "cross_certificate",
                        true,
                        "client_ca_certs",
                        ca);
                Socket socket = SERVER.sockets(device)
                        .createSocket(
                                "127.0.0.1", server.listener.boundAddress().getPort())) {
            socket.getOutputStream().write(connect(MqttVersion.V3_1_1));
            return socket.getInputStream().read() == 0x20;
        } catch (IOException e) {
            return false;
        }
    }

    /** Self-signed if the issuer is null. */
    private static X509Bundle issue(String subject, X509Bundle issuer, boolean isCa, String extension)
            throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(256);
        KeyPair keys = generator.generateKeyPair();
        Instant now = Instant.now();
        JcaX509v3CertificateBuilder builder = new JcaX509v3CertificateBuilder(
                new X500Name(
                        issuer == null
                                ? subject
                                : issuer.getCertificate()
                                        .getSubjectX500Principal()
                                        .getName()),
                BigInteger.valueOf(issuer == null ? 1 : 2),
                Date.from(now.minus(Duration.ofDays(1))),
                Date.from(now.plus(Duration.ofDays(1))),
                new X500Name(subject),
                keys.getPublic());
        builder.addExtension(
                Extension.basicConstraints, true, new BasicConstraints(isCa && !extension.equals("not-a-ca")));
        if (!List.of("none", "not-a-ca").contains(extension)) {
            builder.addExtension(extension(extension.split(" ", -1)));
        }
        KeyPair signer = issuer == null ? keys : issuer.getKeyPair();
        List<X509Certificate> path = new ArrayList<>();
        path.add(new JcaX509CertificateConverter()
                .getCertificate(
                        builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(signer.getPrivate()))));
        if (issuer != null) {
            path.addAll(List.of(issuer.getCertificatePath()));
        }
        return X509Bundle.fromCertificatePath(
                path.toArray(X509Certificate[]::new), issuer == null ? path.get(0) : issuer.getRootCertificate(), keys);
    }

    private static Extension extension(String[] words) throws IOException {
        return switch (words[0]) {
            case "permit" ->
                Extension.create(Extension.nameConstraints, true, new NameConstraints(subtrees(words), null));
            case "exclude" ->
                Extension.create(Extension.nameConstraints, true, new NameConstraints(null, subtrees(words)));
            case "san" -> Extension.create(Extension.subjectAlternativeName, false, new GeneralNames(name(words)));
            case "client-only" -> usage(KeyPurposeId.id_kp_clientAuth);
            case "server-only" -> usage(KeyPurposeId.id_kp_serverAuth);
            case "no-cert-sign" -> Extension.create(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
            case "unknown" -> Extension.create(new ASN1ObjectIdentifier("2.999.1"), true, DERNull.INSTANCE);
            default -> throw new IllegalArgumentException(words[0]);
        };
    }

    private static Extension usage(KeyPurposeId purpose) throws IOException {
        return Extension.create(Extension.extendedKeyUsage, true, new ExtendedKeyUsage(purpose));
    }

    private static GeneralSubtree[] subtrees(String[] words) {
        return new GeneralSubtree[] {new GeneralSubtree(name(words))};
    }

    private static GeneralName name(String[] words) {
        return new GeneralName(words[1].equals("ip") ? GeneralName.iPAddress : GeneralName.dNSName, words[2]);
    }
}
