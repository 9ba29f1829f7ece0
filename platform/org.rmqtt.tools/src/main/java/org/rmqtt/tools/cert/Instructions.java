package org.rmqtt.tools.cert;

import static org.rmqtt.tools.init.Quoting.quote;
import static org.rmqtt.tools.init.Quoting.word;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.rmqtt.api.tls.KeyMaterial;
import org.rmqtt.tools.init.Setup;
import org.rmqtt.tools.x509.Pem;

/** Prints what to do with the files that a command has written. */
record Instructions(CaDirectory directory, PrintStream out) {
    void useCertificate(Issued issued, Path file, boolean hasEcdsa) throws IOException {
        Path key = CaDirectory.keyFile(file);
        Path home = file.resolveSibling(".").normalize();
        if (issued.isDevice()) {
            connect(file, Files.exists(key) ? word(key) : "KEY_FILE");
        } else if (!directory.homes().contains(home)) {
            out.println("It is valid for " + String.join(", ", issued.hosts()) + ". To use it, set in rmqtt.toml:");
            out.println("  listener.defaults.cert = " + quote(file));
            out.println("  listener.defaults.key = " + (Files.exists(key) ? quote(key) : quote("KEY_FILE")));
            if (hasEcdsa) {
                printEcdsaKeys(CaDirectory.ecdsaFile(file));
            }
        } else {
            out.println("It is valid for " + String.join(", ", issued.hosts()) + ".");
            NodeSettings node = new NodeSettings(home);
            install(node, "the files");
            if (hasEcdsa && node.lacksEcdsa()) {
                out.println("To serve the ECDSA certificate, set in " + node.file() + ":");
                printEcdsaKeys(node.installDir().resolve(Setup.ECDSA_FILE));
            }
        }
    }

    /** Warns if the stored key of a certificate is damaged or belongs to another one. An encrypted key is not checked. */
    void checkKey(Path certificate, String remedy) {
        Path key = CaDirectory.keyFile(certificate);
        try {
            if (Files.exists(key) && !Pem.isEncrypted(key)) {
                KeyMaterial.read(certificate, key, "");
            }
        } catch (IOException | IllegalArgumentException e) {
            out.println("Warning: " + certificate + " cannot be used: " + e.getMessage() + ". " + remedy);
        }
    }

    private void printEcdsaKeys(Path file) {
        out.println("  listener.defaults.ecdsa_cert = " + quote(file));
        out.println("  listener.defaults.ecdsa_key = " + quote(CaDirectory.keyFile(file)));
    }

    private void connect(Path certificate, String key) throws IOException {
        Optional<String> port = Optional.empty();
        for (Path home : directory.homes()) {
            if (port.isEmpty()) {
                port = new NodeSettings(home).devicePort();
            }
        }
        if (port.isEmpty()) {
            out.println("No listener accepts client certificates yet. Add one:");
            out.println("  rmqttd cert listen " + word(directory.root()));
        }
        String host = directory.ofNodes().stream()
                .flatMap(node -> node.hosts().stream())
                .findFirst()
                .orElse("localhost");
        out.println("Publish a message:");
        out.println("  mosquitto_pub -h " + host + " -p " + port.orElse(CertCommands.DEVICE_PORT) + " --cafile "
                + word(directory.root().resolve(CaDirectory.CA)) + " --cert " + word(certificate) + " --key " + key
                + " -t hello -m hi -q 1");
    }

    void useCrl() throws IOException {
        for (Path home : directory.homes()) {
            NodeSettings node = new NodeSettings(home);
            for (String listener : node.listenersWithoutCrl()) {
                out.println("The revocation has no effect until " + node.file() + " has:");
                out.println("  " + listener + ".client_crl = "
                        + quote(node.installDir().resolve(CaDirectory.CRL)));
            }
            install(node, CaDirectory.CRL);
        }
    }

    /** A single node usually reads its files where the commands write them. */
    void install(NodeSettings node, String what) {
        if (!node.home().equals(directory.root()) || !node.installDir().equals(node.home())) {
            String target = node.installDir().equals(node.home())
                    ? "the configuration directory"
                    : node.installDir().toString();
            out.println(
                    "Copy " + what + " from " + node.home() + " to " + target + " on that node; no restart is needed.");
        }
    }
}
