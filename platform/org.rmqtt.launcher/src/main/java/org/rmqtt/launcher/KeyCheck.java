package org.rmqtt.launcher;

import java.io.IOException;
import java.io.PrintStream;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Path;
import java.util.List;
import org.rmqtt.launcher.startup.BundleClasses;

/** Reads a certificate and its key with the code that a listener uses. */
final class KeyCheck {
    private KeyCheck() {}

    /**
     * Warns of an encrypted key, which cannot be checked.
     *
     * @throws IllegalArgumentException if a listener could not use the files
     */
    static void require(Path certificate, Path key, PrintStream err) throws IOException {
        try {
            new BundleClasses(List.of("org.rmqtt.api-"))
                    .loadClass("org.rmqtt.api.tls.KeyMaterial")
                    .getMethod("read", Path.class, Path.class, String.class)
                    .invoke(null, certificate, key, "");
        } catch (InvocationTargetException e) {
            String problem = String.valueOf(e.getTargetException().getMessage());
            if (!problem.endsWith("requires a password") && !problem.endsWith("no password is configured")) {
                throw new IllegalArgumentException(problem, e);
            }
            err.println("rmqttd: " + key + " is encrypted; set listener.defaults.key_password in rmqtt.toml");
        } catch (ReflectiveOperationException e) {
            throw new IOException("the jar is incomplete: KeyMaterial is missing; rebuild it", e);
        }
    }
}
