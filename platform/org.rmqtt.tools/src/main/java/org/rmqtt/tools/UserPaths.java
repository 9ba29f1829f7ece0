package org.rmqtt.tools;

import java.nio.file.Path;
import java.util.Objects;

/** Paths as users type them. A shell expands {@code ~/} neither in the answer to a prompt nor in {@code --option=~/file}. */
final class UserPaths {
    private UserPaths() {}

    /** The absolute path, with a leading {@code ~} replaced by the home directory. */
    static Path resolve(String text) {
        String home = Objects.requireNonNullElse(System.getenv("HOME"), System.getProperty("user.home"));
        Path path = text.equals("~") || text.startsWith("~/") ? Path.of(home, text.substring(1)) : Path.of(text);
        return path.toAbsolutePath().normalize();
    }
}
