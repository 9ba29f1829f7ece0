package org.rmqtt.tools;

import java.io.IOException;
import java.io.PrintStream;
import java.util.List;

/** The entry point that the launcher calls. */
public final class SetupTool {
    private static final int INVALID_REQUEST = 2;

    private SetupTool() {}

    /**
     * Runs a command.
     *
     * @param words the command, each option as {@code --name=value}, {@code --}, and the positional parameters
     * @return the exit code
     */
    public static int run(String[] words, PrintStream out, PrintStream err) throws IOException {
        Arguments arguments = Arguments.parse(List.of(words).subList(1, words.length));
        try {
            switch (words[0]) {
                case "passwd" -> {
                    return PasswdCommand.run(arguments, out, err);
                }
                case "init" -> new InitCommand(arguments).run(out, err);
                default -> new CertCommand(arguments).run(words[0].substring("cert ".length()), out);
            }
            return 0;
        } catch (IllegalArgumentException e) {
            err.println("rmqttd: " + e.getMessage());
            return INVALID_REQUEST;
        }
    }
}
