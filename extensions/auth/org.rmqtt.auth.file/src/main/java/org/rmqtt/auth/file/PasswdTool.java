package org.rmqtt.auth.file;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.Console;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import org.rmqtt.support.hash.HashKind;

/** {@code rmqttd passwd}. */
public final class PasswdTool {
    private PasswdTool() {}

    /**
     * Changes a password file. The password comes from the terminal or the standard input, since a command line is no secret.
     *
     * @param arguments {@code set} or {@code delete}, the file and the user; from {@code rmqttd init} also the password.
     *     Or {@code generate} or {@code generate-list}, the file, the user or the list of names, whether to replace passwords,
     *     and for a list the name of a {@link NameList.Header}
     * @return the exit code
     */
    public static int run(String[] arguments, PrintStream out, PrintStream err) {
        PasswordFile file = new PasswordFile(Path.of(arguments[1]));
        String user = arguments[2];
        boolean generates = arguments[0].startsWith("generate");
        // the standard output is then for the secrets alone
        PrintStream messages = generates ? err : out;
        try {
            WithdrawnPasswords withdrawn = new WithdrawnPasswords(file);
            if (generates) {
                SecretGenerator generator = new SecretGenerator(file, Boolean.parseBoolean(arguments[3]), out);
                if (arguments[0].equals("generate")) {
                    generator.forUser(user);
                    messages.println("Generated a secret for " + user + ". It is not shown again");
                } else {
                    messages.println("Generated secrets for "
                            + generator.forList(Path.of(user), NameList.Header.valueOf(arguments[4]))
                            + " users. They are not shown again");
                }
            } else if (arguments[0].equals("set")) {
                String password = arguments.length > 3 ? arguments[3] : password();
                out.println((withdrawn.replace(Map.of(user, HashKind.hash(password)))
                                ? "Changed the password of "
                                : "Added user ")
                        + user);
            } else if (withdrawn.replace(Collections.singletonMap(user, null))) {
                out.println("Removed user " + user);
            } else {
                throw new IllegalArgumentException(file.path() + " has no user " + user);
            }
            ServiceOwner.transfer(file.path(), ServiceOwner.DEFAULT_USER)
                    .ifPresent(owner -> messages.println("Changed the owner of " + file.path() + " to " + owner
                            + ", so that the broker can read it"));
            return 0;
        } catch (IOException e) {
            err.println("rmqttd: " + file.describe(e));
        } catch (IllegalArgumentException e) {
            err.println("rmqttd: " + e.getMessage());
        }
        return 1;
    }

    private static String password() throws IOException {
        Console terminal = System.console();
        if (terminal == null) {
            return Objects.requireNonNullElse(
                    new BufferedReader(new InputStreamReader(System.in, UTF_8)).readLine(), "");
        }
        char[] first = terminal.readPassword("Password: ");
        // some versions of Java have a console for a pipe too, which ends here
        char[] second = terminal.readPassword("Repeat password: ");
        if (first == null || second != null && !Arrays.equals(first, second)) {
            throw new IllegalArgumentException("the passwords do not match");
        }
        return String.valueOf(first);
    }
}
