package org.rmqtt.tools.cert;

import static org.rmqtt.tools.init.Quoting.quote;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.rmqtt.support.toml.FileText;
import org.rmqtt.support.toml.TomlText;
import org.rmqtt.tools.init.PrivateFiles;
import org.rmqtt.tools.init.Setup;

/** What the files in a node's configuration directory say about devices. Environment variables are not considered. */
final class NodeSettings {
    static final String LISTENER = "listener.tls.devices";

    private final Path home;
    private final String text;
    private final TomlText toml;

    NodeSettings(Path home) throws IOException {
        this.home = home;
        text = read(file());
        toml = TomlText.of(text);
    }

    private static String read(Path file) throws IOException {
        return Files.exists(file) ? FileText.of(Files.readAllBytes(file)).text() : "";
    }

    Path home() {
        return home;
    }

    Path file() {
        return home.resolve("rmqtt.toml");
    }

    /** A string or a flag; empty if it is not set. The full parser is in a bundle. */
    private String value(String key) {
        return toml.find(key)
                .map(entry -> text.substring(entry.valueStart(), entry.valueEnd()))
                .map(literal -> literal.startsWith("\"") ? literal.replaceAll("\\\\([\\\\\"])", "$1") : literal)
                .map(literal -> literal.replaceAll("^[\"']|[\"']$", ""))
                .orElse("");
    }

    private String value(String listener, String key) {
        String own = value(listener + "." + key);
        return own.isEmpty() ? value("listener.defaults." + key) : own;
    }

    /** The listeners that require a client certificate, such as {@code listener.tls.devices}. */
    List<String> certificateListeners() {
        return toml.entries().stream()
                .map(TomlText.Entry::path)
                .filter(key -> key.matches("listener\\..+\\.addr"))
                .map(key -> key.substring(0, key.lastIndexOf('.')))
                .filter(listener -> value(listener, "cross_certificate").equals("true"))
                .toList();
    }

    List<String> listenersWithoutCrl() {
        return certificateListeners().stream()
                .filter(listener -> !value(listener, "client_crl").matches("https?://.*|.*" + CaDirectory.CRL))
                .toList();
    }

    /** The port of the first TLS listener that requires a client certificate. */
    Optional<String> devicePort() {
        return certificateListeners().stream()
                .filter(listener -> listener.startsWith("listener.tls."))
                .map(listener -> value(listener, "addr").replaceFirst(".*:", ""))
                .findFirst();
    }

    /** Where the broker finds the files of this directory. */
    Path installDir() {
        Path certificate = Path.of(value("listener.defaults.cert"));
        return certificate.isAbsolute() && (certificate.endsWith(CaDirectory.SERVER_FILE) || usesAcme())
                ? certificate.resolveSibling(".").normalize()
                : home;
    }

    private boolean usesAcme() {
        return Path.of(value("listener.defaults.cert")).endsWith(Setup.ACME_FILE);
    }

    /** Whether the listeners use the node's certificate, and the file does not mention a second one. */
    boolean lacksEcdsa() {
        return Path.of(value("listener.defaults.cert")).endsWith(CaDirectory.SERVER_FILE)
                && !text.contains("ecdsa_cert");
    }

    boolean hasPasswordUser(String name) throws IOException {
        return read(home.resolve("passwd"))
                .lines()
                .anyMatch(line -> line.strip().startsWith(name + ":"));
    }

    /** Refuses a configuration in which {@link #addDeviceListener} would change who may use an existing listener. */
    void requireNoDeviceListener() {
        Optional<String> existing = toml.lineOf(LISTENER) > 0
                ? Optional.of(LISTENER)
                : certificateListeners().stream().findFirst();
        if (existing.isPresent()) {
            throw new IllegalArgumentException(file() + " already has " + existing.get() + ", so nothing was changed");
        }
    }

    void addDeviceListener(String address, PrivateFiles files) throws IOException {
        String plugins = value("plugins.dir");
        Path authFile = home.resolve(plugins.isEmpty() ? "plugins" : plugins).resolve("rmqtt-auth-file.toml");
        files.put(authFile, TomlText.of(read(authFile)).with("allow_certificates", "true"));
        String edited = text;
        for (List<String> setting : List.of(
                List.of("addr", quote(address)),
                List.of("cross_certificate", "true"),
                List.of("cert_cn_as_username", "true"),
                List.of("client_ca_certs", quote(installDir().resolve(CaDirectory.CA))),
                List.of("client_crl", quote(installDir().resolve(CaDirectory.CRL))))) {
            edited = TomlText.of(edited).with(LISTENER + "." + setting.get(0), setting.get(1));
        }
        if (usesAcme()) {
            // devices trust ca.pem, and many cannot follow the changing roots of a public CA
            Path certificate = installDir().resolve(CaDirectory.SERVER_FILE);
            edited = TomlText.of(edited).with(LISTENER + ".cert", quote(certificate));
            edited = TomlText.of(edited).with(LISTENER + ".key", quote(CaDirectory.keyFile(certificate)));
            if (Files.exists(home.resolve(Setup.ECDSA_FILE))) {
                Path ecdsa = CaDirectory.ecdsaFile(certificate);
                edited = TomlText.of(edited).with(LISTENER + ".ecdsa_cert", quote(ecdsa));
                edited = TomlText.of(edited).with(LISTENER + ".ecdsa_key", quote(CaDirectory.keyFile(ecdsa)));
            }
        }
        files.put(file(), edited);
    }
}
