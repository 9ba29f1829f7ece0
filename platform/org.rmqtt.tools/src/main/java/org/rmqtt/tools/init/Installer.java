package org.rmqtt.tools.init;

import static org.rmqtt.tools.init.Quoting.word;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.rmqtt.tools.x509.LocalCa;
import org.rmqtt.tools.x509.Pem;

/** Writes the files of a {@link Setup}, and says how to use them. */
public final class Installer {
    /** The directory with a copy of each certificate. */
    public static final String ISSUED = "issued";

    private static final Path SERVICE_DATA = Path.of("/var/lib/rmqtt/data");

    private final Setup setup;
    private final Passwords passwords;
    private final String password = NodeFiles.secret(12);

    /** Writes password files. */
    @FunctionalInterface
    public interface Passwords {
        /** Adds a user to a file. */
        void put(Path file, String user, String password) throws IOException;
    }

    /** Nothing is written yet. */
    public Installer(Setup setup, Passwords passwords) {
        this.setup = setup;
        this.passwords = passwords;
    }

    /** Writes nothing if one of the files exists. */
    public void install(Path directory, PrintStream out) throws IOException {
        Map<Path, String> files = new LinkedHashMap<>();
        Map<String, String> shared = new LinkedHashMap<>();
        Path temporary = Files.createTempDirectory("rmqtt-init");
        try {
            passwords.put(temporary.resolve("passwd"), setup.user(), password);
            shared.put("passwd", Files.readString(temporary.resolve("passwd")));
        } finally {
            delete(temporary);
        }
        NodeFiles texts = new NodeFiles(setup);
        List<Path> homes = setup.nodes().isEmpty()
                ? List.of(directory)
                : setup.nodes().stream()
                        .map(node -> directory.resolve(node.replace(':', '_')))
                        .toList();
        if (setup.cert().isEmpty()) {
            addCertificates(directory, homes, files);
        }
        List<Path> dataDirs = new ArrayList<>();
        for (int i = 0; i < homes.size(); i++) {
            Path home = homes.get(i);
            if (!isService()) {
                dataDirs.add(dataDir(home, i + 1));
            }
            Stream.of(texts.of(i + 1), shared)
                    .forEach(each -> each.forEach((name, text) -> files.put(home.resolve(name), text)));
        }
        // the service has its own user, and the clients of other users must verify its certificate
        List<Path> published = isService() && setup.cert().isEmpty()
                ? homes.stream().map(home -> home.resolve("ca.pem")).toList()
                : List.of();
        new PrivateFiles(directory).create(files, dataDirs, published);
        explain(directory, homes, out);
    }

    /**
     * Each node gets its own keys, so that it can be revoked alone. It also gets the CA's certificate and CRL, for a listener that accepts
     * client certificates.
     */
    private void addCertificates(Path directory, List<Path> homes, Map<Path, String> files) throws IOException {
        try {
            LocalCa ca = LocalCa.create();
            String crl = Pem.of(ca.emptyCrl());
            for (Path each : Stream.concat(Stream.of(directory), homes.stream()).toList()) {
                files.put(each.resolve("ca.pem"), Pem.of(ca.certificate()));
                files.put(each.resolve("crl.pem"), crl);
            }
            files.put(directory.resolve("ca.key"), Pem.of(ca.key()));
            for (int i = 0; i < homes.size(); i++) {
                Path home = homes.get(i);
                KeyPair keys = ca.newKeys();
                X509Certificate certificate = ca.issueServer(setup.names(i), keys.getPublic(), LocalCa.DEFAULT_DAYS);
                files.put(home.resolve("server.pem"), Pem.of(certificate));
                files.put(home.resolve("server.key"), Pem.of(keys.getPrivate()));
                KeyPair ecdsaKeys = LocalCa.newEcdsaKeys();
                X509Certificate ecdsa = ca.issueEcdsa(setup.names(i), ecdsaKeys.getPublic(), LocalCa.DEFAULT_DAYS);
                files.put(home.resolve(Setup.ECDSA_FILE), Pem.of(ecdsa));
                files.put(home.resolve(Setup.ECDSA_KEY_FILE), Pem.of(ecdsaKeys.getPrivate()));
                if (!setup.nodes().isEmpty()) {
                    // a retired node can then be revoked after its directory is gone
                    for (X509Certificate each : List.of(certificate, ecdsa)) {
                        files.put(
                                archiveFile(
                                        directory, directory.relativize(home).toString(), each),
                                Pem.of(each));
                    }
                }
                if (setup.acmeUrl().isPresent()) {
                    // the listeners open with it, and the plug-in replaces it
                    files.put(home.resolve(Setup.ACME_FILE), Pem.of(certificate) + Pem.of(keys.getPrivate()));
                }
            }
        } catch (GeneralSecurityException e) {
            throw new IOException("failed to issue the certificates: " + e, e);
        }
    }

    /** Where the CA in a directory stores its copy of a certificate. */
    public static Path archiveFile(Path directory, String fileName, X509Certificate certificate) {
        return directory
                .resolve(ISSUED)
                .resolve(fileName)
                .resolve(certificate.getSerialNumber().toString(16) + ".pem");
    }

    private boolean isService() {
        return setup.installDir().equals(PrivateFiles.SERVICE_DIRECTORY);
    }

    private static Path dataDir(Path home, int nodeId) {
        return home.resolve("data").resolve(Integer.toString(nodeId));
    }

    /** The commands name the data directory, so that they do not depend on the working directory. */
    private void explainStart(PrintStream out) {
        String start = "  rmqttd -f " + word(setup.installDir().resolve("rmqtt.toml")) + " --data-dir ";
        if (isService()) {
            out.println("Start the broker with systemctl restart rmqtt, or without the Debian package:");
            out.println(start + word(SERVICE_DATA));
            return;
        }
        for (int i = 0; i < Math.max(1, setup.nodes().size()); i++) {
            out.println("Start the broker"
                    + (setup.nodes().isEmpty() ? "" : " on " + setup.nodes().get(i)) + ":");
            out.println(start + word(dataDir(setup.installDir(), i + 1)));
        }
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
        }
        Files.delete(directory);
    }

    private void explain(Path directory, List<Path> homes, PrintStream out) {
        out.println("Wrote the configuration to " + directory);
        boolean isPublic = setup.acmeUrl().isPresent();
        String dashboard = isPublic ? "https://" + setup.hosts().get(0) : "http://127.0.0.1";
        out.println("The token for the dashboard, " + dashboard + ":6060/dashboard/, is in "
                + homes.get(0).resolve(NodeFiles.API_FILE));
        if (isPublic) {
            out.println("The dashboard listens only on 127.0.0.1 until you set http.laddr in rmqtt.toml.");
            out.println("Port 80 of " + String.join(", ", setup.hosts()) + " must lead to the broker.");
            out.println("Until the CA has issued the certificate, the broker uses one from ca.pem.");
        }
        Optional<Path> trusted = Optional.of(directory.resolve("ca.pem"))
                .filter(any -> setup.cert().isEmpty() && !isPublic);
        trusted.ifPresent(file ->
                out.println("Give " + file + " to the clients. Only rmqttd cert needs ca.key; keep it secret."));
        for (int i = 0; i < setup.nodes().size(); i++) {
            out.println("Copy " + homes.get(i) + " to " + setup.installDir() + " on "
                    + setup.nodes().get(i));
        }
        out.println();
        explainStart(out);
        out.println("Publish a message. The password is shown only now:");
        // on port 8883, Mosquitto's clients trust the CAs of the system by default
        out.println("  mosquitto_pub -h " + setup.names(0).get(0) + " -p 8883"
                + trusted.map(file -> " --cafile " + word(file)).orElse("") + " -u " + setup.user() + " -P " + password
                + " -t hello -m hi -q 1");
    }
}
