package org.rmqtt.tools;

import java.io.PrintStream;
import java.nio.file.Path;
import org.rmqtt.api.tls.KeyMaterial;

/** Reads a certificate and its key with the code that a listener uses. */
final class KeyCheck {
    private KeyCheck() {}

    /**
     * Warns of an encrypted key, which cannot be checked.
     *
     * @throws IllegalArgumentException if a listener could not use the files
     */
    static void require(Path certificate, Path key, PrintStream err) {
        try {
            KeyMaterial.read(certificate, key, "");
        } catch (IllegalArgumentException e) {
            String problem = String.valueOf(e.getMessage());
            if (!problem.endsWith("requires a password") && !problem.endsWith("no password is configured")) {
                throw e;
            }
            err.println("rmqttd: " + key + " is encrypted; set listener.defaults.key_password in rmqtt.toml");
        }
    }
}
