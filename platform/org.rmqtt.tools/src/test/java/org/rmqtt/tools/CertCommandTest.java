package org.rmqtt.tools;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.tls.CaBundle;
import org.rmqtt.api.tls.KeyMaterial;
import org.rmqtt.api.tls.SubjectNames;
import org.rmqtt.tools.init.Installer;
import org.rmqtt.tools.init.Setup;
import org.rmqtt.tools.x509.Pem;

/** {@code InitIT} uses the certificates with a broker. The CSRs are from OpenSSL, and ask for {@code CN=admin} and {@code CA:TRUE}. */
class CertCommandTest {
    @TempDir
    Path root;

    /** The files of a single node. Tests copy them, because generating the keys takes seconds. */
    @TempDir
    static Path template;

    @BeforeAll
    static void createTemplate() throws IOException {
        install(template, template);
    }

    private void init() throws IOException {
        try (Stream<Path> files = Files.walk(template)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path copy = root.resolve(template.relativize(file));
                Files.createDirectories(copy.getParent());
                Files.writeString(copy, Files.readString(file).replace(template.toString(), root.toString()));
            }
        }
    }

    private static void install(Path directory, Path installDir, String... nodes) throws IOException {
        Setup setup = new Setup(
                List.of("mqtt"),
                "admin",
                Optional.empty(),
                Optional.empty(),
                "file://a",
                List.of(nodes),
                installDir,
                Optional.empty(),
                false);
        install(directory, setup);
    }

    private static void install(Path directory, Setup setup) throws IOException {
        new Installer(setup, (file, user, password) -> Files.writeString(file, user + ":hash\n"))
                .install(directory, new PrintStream(OutputStream.nullOutputStream(), true, UTF_8));
    }

    private String cert(int exitCode, String line) throws Exception {
        return rmqttd(exitCode, "cert " + line);
    }

    private String rmqttd(int exitCode, String line) throws Exception {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(printed, true, UTF_8);
        int actual = SetupTool.run(asFromTheLauncher(line), out, out);
        assertThat(actual).as("%s: %s", line, printed).isEqualTo(exitCode);
        return printed.toString(UTF_8);
    }

    private String[] asFromTheLauncher(String line) {
        List<String> parts = List.of(line.split(" (?=--)", -1));
        int firstParameter = line.indexOf(" DIR");
        return Stream.of(
                        Stream.of(line.substring(0, firstParameter)),
                        parts.stream()
                                .skip(1)
                                .map(option -> option.matches("[\\w-]+") ? option + "=true" : option.replace(' ', '=')),
                        Stream.of(("--" + parts.get(0).substring(firstParameter)).split(" ", -1)))
                .flatMap(words -> words)
                .map(word -> word.replace("DIR", root.toString()))
                .toArray(String[]::new);
    }

    @ParameterizedTest
    @CsvSource({
        "--acme --host mqtt, requires --accept-terms; read the terms of service of https://127.0.0.1:1",
        "--acme --host mqtt --accept-terms=false, requires --accept-terms",
        "--acme --accept-terms, requires --host",
        "--acme --accept-terms --nodes a, requires --host",
        "--acme --accept-terms --host 10.0.0.1, requires DNS names",
        "--acme --accept-terms --host mqtt --cert a --key a, exclude each other",
        "--accept-terms --host mqtt, require --acme"
    })
    void initRefusesAnIncompleteAcmeSetup(String options, String problem) throws Exception {
        assertThat(rmqttd(2, "init DIR --acme-url https://127.0.0.1:1 " + options))
                .contains(problem);
        assertThat(root).isEmptyDirectory();
    }

    private X509Certificate certificate(String file) throws IOException {
        return Pem.readCertificate(root.resolve(file));
    }

    private String csr(String name) throws IOException {
        try (InputStream in = getClass().getResourceAsStream(name + ".csr")) {
            return Files.readString(Files.write(root.resolve(name + ".csr"), in.readAllBytes()));
        }
    }

    @Test
    void renewalKeepsTheKeyAndRevocationCoversBothCertificates() throws Exception {
        init();
        assertThat(cert(0, "issue DIR device pump")).contains("rmqttd cert listen", "mosquitto_pub -h mqtt -p 8884");
        Path keyFile = root.resolve("certs/pump.key");
        assertThat(Files.getPosixFilePermissions(keyFile)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        String key = Files.readString(keyFile);
        X509Certificate first = certificate("certs/pump.pem");
        assertThat(cert(2, "issue DIR device pump")).contains("already has a certificate");

        cert(0, "renew DIR pump --days 900");
        X509Certificate second = certificate("certs/pump.pem");
        assertThat(second.getNotAfter()).isAfter(first.getNotAfter());
        assertThat(second.getPublicKey()).isEqualTo(first.getPublicKey());

        Files.delete(root.resolve("certs/pump.pem"));
        cert(0, "revoke DIR pump");
        assertThat(List.of(first, second)).allMatch(Pem.readCrl(root.resolve("crl.pem"))::isRevoked);
        assertThat(cert(0, "list DIR")).containsPattern("(pump +device +revoked.*\\R){2}server +server +valid");
        assertThat(cert(2, "renew DIR pump")).contains("pump is revoked");
        assertThatThrownBy(() -> cert(0, "issue DIR device pump")).hasMessageContaining("pump.key exists");
        assertThat(keyFile).hasContent(key);

        Files.delete(root.resolve("crl.pem"));
        assertThat(cert(2, "revoke DIR server")).contains("crl.pem is missing");
    }

    /** The ECDSA certificate beside {@code NAME.pem}, which must match its key and have the same names. */
    private X509Certificate ecdsa(String name) throws Exception {
        X509Certificate second = KeyMaterial.read(
                        root.resolve(name + "-ecdsa.pem"), root.resolve(name + "-ecdsa.key"), "")
                .chain()
                .get(0);
        second.verify(certificate("ca.pem").getPublicKey());
        assertThat(second.getPublicKey().getAlgorithm()).isEqualTo("EC");
        assertThat(second.getSubjectAlternativeNames())
                .containsExactlyElementsOf(certificate(name + ".pem").getSubjectAlternativeNames());
        return second;
    }

    @Test
    void bothCertificatesOfAServerAreRenewedAndRevokedTogether() throws Exception {
        init();
        assertThat(root.resolve("rmqtt.toml"))
                .content()
                .contains("listener.defaults.ecdsa_key = \"" + root.resolve("server-ecdsa.key"));
        X509Certificate first = ecdsa("server");

        assertThat(cert(0, "renew DIR server --host fd00::3")).doesNotContain("ecdsa_cert");
        X509Certificate second = ecdsa("server");
        assertThat(second.getPublicKey()).isEqualTo(first.getPublicKey());

        cert(0, "renew DIR server --new-key");
        X509Certificate third = ecdsa("server");
        assertThat(third.getPublicKey()).isNotEqualTo(first.getPublicKey());

        cert(0, "revoke DIR server");
        assertThat(List.of(first, second, third)).allMatch(Pem.readCrl(root.resolve("crl.pem"))::isRevoked);
    }

    @Test
    void renewalAddsTheEcdsaCertificateToADirectoryOfAnEarlierReleaseButDoesNotEnableIt() throws Exception {
        init();
        Files.delete(root.resolve("server-ecdsa.pem"));
        assertThat(cert(2, "renew DIR server")).contains("server-ecdsa.key has no certificate");
        Files.delete(root.resolve("server-ecdsa.key"));
        Path toml = root.resolve("rmqtt.toml");
        String earlier = Files.readString(toml).replaceAll(".*ecdsa_.*\\R", "");
        Files.writeString(toml, earlier);

        assertThat(cert(0, "renew DIR server"))
                .contains("listener.defaults.ecdsa_cert = \"" + root.resolve("server-ecdsa.pem"));

        ecdsa("server");
        assertThat(toml).hasContent(earlier);
    }

    @Test
    void renewalReplacesALostEcdsaKeyAndKeepsTheRsaKey() throws Exception {
        init();
        String rsaKey = Files.readString(root.resolve("server.key"));
        Files.delete(root.resolve("server-ecdsa.key"));

        cert(0, "renew DIR server");

        ecdsa("server");
        assertThat(root.resolve("server.key")).hasContent(rsaKey);
    }

    @Test
    void renewalWarnsOfAKeyThatIsDamagedOrDoesNotMatch() throws Exception {
        init();
        Files.writeString(root.resolve("server-ecdsa.key"), "");
        assertThat(cert(0, "renew DIR server"))
                .containsPattern("server-ecdsa.pem cannot be used: .* Move the key away");

        Files.move(root.resolve("server-ecdsa.key"), root.resolve("empty"));
        assertThat(cert(0, "renew DIR server")).doesNotContain("Warning");

        Files.writeString(root.resolve("server.key"), Files.readString(root.resolve("server-ecdsa.key")));
        assertThat(cert(0, "renew DIR server"))
                .containsPattern("server.pem cannot be used: .* does not match .* --new-key");
    }

    @Test
    void aDamagedEcdsaCertificateBlocksOnlyItsOwnRenewal() throws Exception {
        init();
        Files.writeString(root.resolve("server-ecdsa.pem"), "damaged");

        cert(0, "issue DIR device pump");
        assertThat(cert(0, "revoke DIR pump")).doesNotContain("server-ecdsa.pem");
        assertThat(cert(0, "list DIR")).containsPattern("pump +device +revoked");
        assertThat(cert(2, "renew DIR server"))
                .contains("server-ecdsa.pem is not a certificate; move it and its key away");
        assertThat(cert(0, "revoke DIR server")).contains("server-ecdsa.pem is not a certificate");
    }

    @Test
    void onlyAServerWhoseKeyIsGeneratedHereGetsAnEcdsaCertificate() throws Exception {
        init();
        csr("rsa");
        cert(0, "issue DIR server remote --csr DIR/rsa.csr");
        cert(0, "renew DIR remote");
        cert(0, "issue DIR device pump");
        cert(0, "renew DIR pump");
        assertThat(root.resolve("certs")).isDirectoryNotContaining("glob:**-ecdsa.*");

        assertThat(cert(0, "issue DIR server edge")).contains("listener.defaults.ecdsa_cert");
        Files.delete(root.resolve("certs/edge.pem"));
        cert(0, "renew DIR edge");

        ecdsa("certs/edge");
        assertThat(certificate("certs/edge.pem").getPublicKey().getAlgorithm()).isEqualTo("RSA");
    }

    @Test
    void aRevokedEcdsaKeyIsNotCertifiedAgain() throws Exception {
        init();
        csr("rsa");
        cert(0, "issue DIR server edge");
        cert(0, "revoke DIR edge");
        Files.delete(root.resolve("certs/edge.pem"));
        Files.delete(root.resolve("certs/edge.key"));
        cert(0, "issue DIR server edge --csr DIR/rsa.csr");

        assertThat(cert(2, "renew DIR edge")).contains("edge-ecdsa.pem is revoked");
    }

    @Test
    void besideAPublicCertificateOnlyTheListenerForDevicesUsesTheEcdsaCertificate() throws Exception {
        Optional<Path> none = Optional.empty();
        install(
                root,
                new Setup(
                        List.of("mqtt"),
                        "a",
                        none,
                        none,
                        "file://a",
                        List.of(),
                        root,
                        Optional.of("https://a"),
                        false));

        cert(0, "listen DIR");

        assertThat(root.resolve("rmqtt.toml"))
                .content()
                .contains("devices.ecdsa_cert", "devices.ecdsa_key")
                .doesNotContain("defaults.ecdsa_cert");
    }

    @Test
    void aCsrProvidesOnlyItsKey() throws Exception {
        init();
        for (String name : List.of("ec", "rsa", "p384")) {
            csr(name);
            cert(0, "issue DIR device " + name + " --csr DIR/" + name + ".csr");
            X509Certificate issued = certificate("certs/" + name + ".pem");
            assertThat(issued.getSubjectX500Principal().getName()).isEqualTo("CN=" + name);
            assertThat(issued.getBasicConstraints()).isNegative();
            assertThat(root.resolve("certs/" + name + ".key")).doesNotExist();
        }
        cert(0, "revoke DIR ec");
        assertThat(cert(2, "renew DIR rsa --csr DIR/ec.csr")).contains("the key of a revoked certificate");
        assertThat(cert(2, "renew DIR server --csr DIR/rsa.csr")).contains("server.key exists");
    }

    @ParameterizedTest
    @CsvSource({
        "p521, refuse client certificates with P-521 keys",
        "ed25519, refuse client certificates with Ed25519 keys",
        "secp256k1, the key type 1.3.132.0.10 is not supported",
        "pss, the key type 1.2.840.113549.1.1.10 is not supported",
        "exponent, a public exponent that listeners refuse"
    })
    void noDeviceGetsACertificateThatAListenerRefuses(String kind, String problem) throws Exception {
        init();
        csr(kind);

        assertThat(cert(2, "issue DIR device a --csr DIR/" + kind + ".csr")).contains(problem);
        assertThat(root.resolve("issued")).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(strings = {"p521", "ed25519"})
    void aServerMayHaveAKeyThatADeviceMayNot(String kind) throws Exception {
        init();
        csr(kind);

        cert(0, "issue DIR server edge --csr DIR/" + kind + ".csr");
    }

    /** The first {@code init} wrote a P-256 CA with keytool, and no CRL. */
    @Test
    void usesTheP256CaOfAnEarlierRelease() throws Exception {
        init();
        Files.delete(root.resolve("crl.pem"));
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(256);
        KeyPair keys = generator.generateKeyPair();
        X500Principal name = new X500Principal("CN=RMQTT local CA");
        X509Certificate current = certificate("ca.pem");
        X509Certificate ca = new JcaX509CertificateConverter()
                .getCertificate(new JcaX509v3CertificateBuilder(
                                name,
                                BigInteger.ONE,
                                current.getNotBefore(),
                                current.getNotAfter(),
                                name,
                                keys.getPublic())
                        .addExtension(Extension.basicConstraints, true, new BasicConstraints(true))
                        .build(new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate())));
        Files.writeString(root.resolve("ca.pem"), Pem.of(ca));
        Files.writeString(root.resolve("ca.key"), Pem.of(keys.getPrivate()));

        cert(0, "issue DIR device pump");
        cert(0, "renew DIR pump");
        cert(0, "revoke DIR pump");

        X509Certificate device = certificate("certs/pump.pem");
        assertThat(new CaBundle(List.of(ca)).validate(List.of(device), Instant.now(), "client"))
                .containsExactly(device, ca);
        assertThat(device.getPublicKey().getAlgorithm()).isEqualTo("EC");
        assertThat(cert(0, "list DIR")).containsPattern("pump +device +revoked");
    }

    @ParameterizedTest
    @CsvSource({
        "00:1A:2B:3C:4D:5E, 00%3A1A%3A2B%3A3C%3A4D%3A5E.pem",
        "Kühlraum, K%C3%BChlraum.pem",
        "pump_7.a@b-c, pump_7.a@b-c.pem"
    })
    void aListenerReadsTheNameOfADeviceAsItWasTyped(String name, String file) throws Exception {
        init();
        csr("ec");

        cert(0, "issue DIR device " + name + " --csr DIR/ec.csr");
        cert(0, "renew DIR " + name);
        cert(0, "revoke DIR " + name);

        assertThat(SubjectNames.commonName(certificate("certs/" + file).getSubjectX500Principal()))
                .isEqualTo(name);
        assertThat(cert(0, "list DIR").lines().filter(row -> row.startsWith(name + " ")))
                .hasSize(2)
                .allMatch(row -> row.contains("revoked"));
    }

    @Test
    void longNamesThatDifferAtTheEndGetTheirOwnFiles() throws Exception {
        init();
        csr("ec");
        String prefix = "泵".repeat(63);

        cert(0, "issue DIR device " + prefix + "1 --csr DIR/ec.csr");
        cert(0, "issue DIR device " + prefix + "2 --csr DIR/ec.csr");

        assertThat(cert(0, "list DIR")).contains(prefix + "1", prefix + "2");
        assertThat(cert(2, "issue DIR device " + prefix + "12")).contains("up to 64");
    }

    @Test
    void refusesBadInputAndIssuesNothing() throws Exception {
        init();
        csr("weak");
        byte[] forged = Base64.getMimeDecoder().decode(csr("rsa").replaceAll("-----.*-----", ""));
        forged[forged.length - 1] ^= 1;
        Files.write(root.resolve("forged.csr"), forged);

        assertThat(cert(2, "issue DIR device a --csr DIR/weak.csr")).contains("fewer than 2048 bits");
        for (String file : List.of("forged.csr", "ca.pem", "passwd")) {
            assertThat(cert(2, "issue DIR device a --csr DIR/" + file)).contains("is not a correctly signed");
        }
        assertThat(cert(2, "issue DIR device admin")).contains("admin is a user in");
        assertThat(cert(2, "issue DIR device ../a")).contains("is not a user name");
        assertThat(cert(2, "issue DIR device a,CN=admin")).contains("is not a user name");
        for (String name : List.of("a/#", "a+", "a%3A", "a\n", "a" + Character.toString(0x202E))) {
            assertThat(cert(2, "issue DIR device " + name)).contains("is not a user name");
        }
        assertThat(cert(2, "issue DIR device K" + Character.toString(0xFFFD))).contains("LC_ALL=C.UTF-8");
        assertThat(cert(2, "issue DIR node plugins")).contains("reserved");
        assertThat(cert(2, "issue DIR device a --days soon")).contains("--days");
        assertThat(cert(2, "issue DIR device a --ca-key DIR/server.key")).contains("does not match the certificate");
        assertThat(cert(2, "revoke DIR nobody")).contains("no certificate is named nobody");
        assertThat(cert(2, "listen DIR --addr 8884")).contains("--addr");
        assertThat(cert(2, "list DIR/plugins")).contains("has no ca.pem");
        assertThat(root.resolve("issued")).doesNotExist();
    }

    @Test
    void anAddedNodeHasTheClustersNamesAndEachNodeGetsTheListenerAndTheCrl() throws Exception {
        install(root, Path.of("/srv/rmqtt"), "a", "b");
        cert(0, "listen DIR --addr 0.0.0.0:9000");
        assertThat(root.resolve("b/rmqtt.toml")).content().contains("devices.client_crl = \"/srv/rmqtt/crl.pem\"");
        assertThat(cert(2, "listen DIR")).contains("already has listener.tls.devices");

        assertThat(cert(0, "issue DIR node c")).contains("valid for mqtt, localhost, 127.0.0.1, c.");
        assertThat(cert(0, "renew DIR c --host d")).contains("127.0.0.1, c, d.");
        ecdsa("a/server");
        ecdsa("c/server");
        assertThat(cert(0, "issue DIR device pump")).contains("-p 9000").doesNotContain("cert listen");
        assertThat(cert(0, "revoke DIR pump")).contains("Copy crl.pem from " + root.resolve("b") + " to /srv/rmqtt");
        for (String node : List.of("a", "b", "c")) {
            assertThat(Pem.readCrl(root.resolve(node + "/crl.pem")).isRevoked(certificate("certs/pump.pem")))
                    .isTrue();
        }
    }

    @Test
    void aRetiredNodeIsRevokedAloneEvenIfItsDirectoryIsGone(@TempDir Path elsewhere) throws Exception {
        install(root, Path.of("/srv/rmqtt"), "a", "b");
        assertThat(certificate("a/server.pem").getPublicKey())
                .isNotEqualTo(certificate("b/server.pem").getPublicKey());
        Files.move(root.resolve("b"), elsewhere.resolve("b"));

        cert(0, "revoke DIR b");

        assertThat(cert(0, "list DIR"))
                .containsPattern("a +server +valid.*\\Ra +ecdsa +valid.*\\Rb +server +revoked.*\\Rb +ecdsa +revoked");
        assertThat(cert(0, "renew DIR a")).contains("valid for mqtt, a, localhost, 127.0.0.1.");
    }

    @Test
    void aSharedCertificateOfAnEarlierReleaseIsRevokedOnlyWhenNoOtherNodeUsesIt() throws Exception {
        init();
        for (String node : List.of("a", "b", "c")) {
            Files.createDirectory(root.resolve(node));
            for (String file : List.of("rmqtt.toml", "server.pem", "server.key")) {
                Files.copy(root.resolve(file), root.resolve(node).resolve(file));
            }
        }
        Files.delete(root.resolve("server.pem"));
        X509Certificate shared = certificate("c/server.pem");

        assertThat(cert(2, "revoke DIR c")).contains("would also revoke a, b,", "cert renew " + root + " b --new-key");
        assertThat(cert(0, "list DIR")).doesNotContain("revoked");

        cert(0, "renew DIR a --new-key");
        cert(0, "renew DIR b");
        assertThat(cert(0, "revoke DIR c")).contains("The private key of c is still used by b.");

        KeyMaterial own = KeyMaterial.read(root.resolve("a/server.pem"), root.resolve("a/server.key"), "");
        assertThat(own.chain().get(0).getPublicKey()).isNotEqualTo(shared.getPublicKey());
        assertThat(Stream.of(shared, own.chain().get(0), certificate("b/server.pem"))
                        .filter(Pem.readCrl(root.resolve("crl.pem"))::isRevoked))
                .containsExactly(shared);
    }

    @Test
    void aDirectoryOfAnEarlierReleaseGetsWhatItLacks() throws Exception {
        init();
        Files.delete(root.resolve("crl.pem"));
        Files.delete(root.resolve("plugins/rmqtt-auth-file.toml"));

        cert(0, "listen DIR");

        assertThat(root.resolve("crl.pem")).exists();
        assertThat(root.resolve("plugins/rmqtt-auth-file.toml")).content().contains("allow_certificates = true");
    }

    @Test
    void aRevocationOnAnOldCopyOfTheCrlReadmitsNobody() throws Exception {
        init();
        cert(0, "issue DIR device pump");
        cert(0, "issue DIR device valve");
        byte[] old = Files.readAllBytes(root.resolve("crl.pem"));
        cert(0, "revoke DIR pump");
        Files.write(root.resolve("crl.pem"), old);
        assertThat(cert(0, "list DIR")).contains("lacks a revocation of pump");

        cert(0, "revoke DIR valve");

        assertThat(List.of(certificate("certs/pump.pem"), certificate("certs/valve.pem")))
                .allMatch(Pem.readCrl(root.resolve("crl.pem"))::isRevoked);
        assertThat(cert(0, "list DIR")).doesNotContain("Warning");
    }

    @Test
    void aRestoredDirectoryLosesNoRevocationAndRevokesWhatItDoesNotList() throws Exception {
        init();
        Path crl = root.resolve("crl.pem");
        cert(0, "issue DIR device pump");
        cert(0, "issue DIR device valve");
        X509Certificate unlisted = certificate("certs/valve.pem");
        byte[] archived = Files.readAllBytes(crl);
        cert(0, "revoke DIR pump");
        cert(0, "revoke DIR pump");
        Path saved = Files.copy(crl, root.resolve("saved"));
        Files.write(crl, archived);
        Files.delete(root.resolve("issued/.crl.pem"));
        Files.move(root.resolve("issued/valve"), root.resolve("lost"));

        assertThat(cert(2, "revoke DIR valve")).contains("--serial");
        cert(0, "revoke DIR " + unlisted.getSerialNumber().toString(16) + " --serial");

        // a listener drops a revocation only for a CRL with a higher number
        assertThat(number(crl)).isGreaterThan(number(saved));
        Files.write(crl, Files.readAllBytes(saved));
        cert(0, "revoke DIR pump");
        assertThat(List.of(certificate("certs/pump.pem"), unlisted)).allMatch(Pem.readCrl(crl)::isRevoked);
    }

    private static BigInteger number(Path crl) throws IOException {
        byte[] extension = Pem.readCrl(crl).getExtensionValue("2.5.29.20");
        return new BigInteger(1, extension, 4, extension.length - 4);
    }

    @Test
    void aRevocationThatCannotBeWrittenSaysThatTheCertificateIsValid() throws Exception {
        init();
        cert(0, "issue DIR device pump");
        Files.createDirectories(root.resolve("crl.pem.new/obstacle"));

        assertThatThrownBy(() -> cert(1, "revoke DIR pump")).hasMessageContainingAll("still valid", "crl.pem");
    }

    @Test
    void revocationNamesAListenerThatDoesNotReadTheCrl() throws Exception {
        init();
        Files.writeString(
                root.resolve("rmqtt.toml"), "listener.tls.own = { addr = '[::]:1', cross_certificate = true }");
        cert(0, "issue DIR device pump");

        assertThat(cert(0, "revoke DIR pump")).contains("no effect until", "listener.tls.own.client_crl = ");
    }

    @Test
    void theSuccessorsOfASharedCertificateLackTheNamesOfTheOtherNodes() throws Exception {
        init();
        cert(0, "renew DIR server --host a.test,b.test,fd00::3");
        for (String node : List.of("a.test", "b.test", "fd00__3")) {
            Files.createDirectory(root.resolve(node));
            for (String file : List.of("rmqtt.toml", "server.pem", "server.key")) {
                Files.copy(root.resolve(file), root.resolve(node).resolve(file));
            }
        }
        Files.delete(root.resolve("server.pem"));

        assertThat(cert(0, "renew DIR a.test --new-key"))
                .contains("no longer valid for the other nodes: b.test, fd00:");
        cert(0, "issue DIR node d.test");
        cert(0, "renew DIR b.test --new-key");

        for (String node : List.of("a.test", "b.test", "d.test")) {
            assertThat(certificate(node + "/server.pem").getSubjectAlternativeNames())
                    .map(name -> name.get(1).toString())
                    .containsOnly(node, "mqtt", "localhost", "127.0.0.1");
        }
    }
}
