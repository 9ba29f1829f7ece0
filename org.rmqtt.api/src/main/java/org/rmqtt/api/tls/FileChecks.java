package org.rmqtt.api.tls;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.SettingsCheck;
import org.rmqtt.api.config.Table;

/**
 * Reads the files that the keys of one table name, for {@link SettingsCheck#checkUsable}. A key that is empty or not declared is
 * skipped. Each file gets a finding of its own, so that the keys can be fixed one at a time. Not thread-safe; calls block.
 */
public final class FileChecks {
    private final Table settings;
    private final Function<String, Path> files;
    private final List<Finding> findings = new ArrayList<>();

    /** Takes the table, and the function that resolves its file names. */
    public FileChecks(Table settings, Function<String, Path> files) {
        this.settings = settings;
        this.files = files;
    }

    /** Checks a file with a reader that throws an {@link IllegalArgumentException} if it cannot be used. */
    public FileChecks read(String key, Consumer<Path> reader) {
        try {
            if (!text(key).isBlank()) {
                reader.accept(files.apply(text(key)));
            }
        } catch (IllegalArgumentException e) {
            add(key, Finding.Kind.INVALID, String.valueOf(e.getMessage()));
        }
        return this;
    }

    /** Checks a file with CA certificates. */
    public FileChecks authorities(String key) {
        return read(key, KeyMaterial::authorities);
    }

    /** Checks the file of a {@link CaBundle}, and warns of its expired certificates. */
    public FileChecks caBundle(String key) {
        return read(
                key,
                file -> new CaBundle(KeyMaterial.authorities(file))
                        .warnings(Instant.now())
                        .forEach(warning -> add(key, Finding.Kind.WARNING, warning)));
    }

    /** Checks a certificate and its private key, which is in the certificate's file unless its key is set. */
    public FileChecks identity(String certificateKey, String privateKeyKey, String passwordKey) {
        if (text(certificateKey).isBlank()) {
            return this;
        }
        int known = findings.size();
        read(certificateKey, KeyFile::read);
        read(privateKeyKey, KeyFile::read);
        if (findings.size() > known) {
            return this;
        }
        return read(certificateKey, certificate -> {
            Path key = text(privateKeyKey).isBlank() ? certificate : files.apply(text(privateKeyKey));
            KeyMaterial.read(certificate, key, text(passwordKey))
                    .warnings(Instant.now())
                    .forEach(warning -> add(certificateKey, Finding.Kind.WARNING, warning));
        });
    }

    /** What the checks so far have found. */
    public List<Finding> findings() {
        return List.copyOf(findings);
    }

    private String text(String key) {
        return settings.declares(key) ? settings.text(key) : "";
    }

    private void add(String key, Finding.Kind kind, String text) {
        findings.add(new Finding(settings.path() + key, kind, settings.path() + key + ": " + text));
    }
}
