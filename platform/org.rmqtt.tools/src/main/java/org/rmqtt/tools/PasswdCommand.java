package org.rmqtt.tools;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.rmqtt.auth.file.PasswdTool;

/** {@code rmqttd passwd}: changes a password file with the plug-in's own classes, whether a node runs or not. */
final class PasswdCommand {
    private PasswdCommand() {}

    static int run(Arguments arguments, PrintStream out, PrintStream err) {
        Path file = Path.of(arguments.parameters().get(0));
        boolean isNew = Files.notExists(file);
        String[] words = {
            action(arguments),
            file.toString(),
            arguments.value("--names").orElseGet(() -> arguments.parameters().get(1))
        };
        if (arguments.has("--generate")) {
            words = new String[] {
                words[0], words[1], words[2], Boolean.toString(arguments.has("--replace")), header(arguments)
            };
        }
        int exitCode = PasswdTool.run(words, out, err);
        if (exitCode == 0 && isNew && !Files.exists(file.resolveSibling("rmqtt.toml"))) {
            err.println("rmqttd: created " + file.toAbsolutePath() + ", but there is no rmqtt.toml next to it."
                    + " The broker reads it only if password_file in rmqtt-auth-file.toml names it");
        }
        return exitCode;
    }

    private static String header(Arguments arguments) {
        if (arguments.has("--header")) {
            return "PRESENT";
        }
        return arguments.has("--no-header") ? "ABSENT" : "UNKNOWN";
    }

    private static String action(Arguments arguments) {
        if (arguments.has("--generate")) {
            return arguments.has("--names") ? "generate-list" : "generate";
        }
        return arguments.has("--delete") ? "delete" : "set";
    }

    /** Sets a user's password without asking for it. */
    static void put(Path file, String user, String password) throws IOException {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        PrintStream both = new PrintStream(output, true, UTF_8);
        if (PasswdTool.run(new String[] {"set", file.toString(), user, password}, both, both) != 0) {
            throw new IOException(output.toString(UTF_8).strip());
        }
    }
}
