package org.rmqtt.tools;

import java.io.Console;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.rmqtt.support.file.Terminal;
import org.rmqtt.tools.init.Installer;
import org.rmqtt.tools.init.Setup;

/** {@code rmqttd init}: takes a {@link Setup} from the options. On a terminal, it asks for what they leave open. */
record InitCommand(Arguments arguments) {
    private static final String NONE = "none";
    private static final String LETS_ENCRYPT = "https://acme-v02.api.letsencrypt.org/directory";

    void run(PrintStream out, PrintStream err) throws IOException {
        Path directory = UserPaths.resolve(arguments.parameters().get(0));
        Setup setup = setup(directory);
        if (setup.cert().isPresent()) {
            KeyCheck.require(setup.cert().get(), setup.key().orElseThrow(), err);
        }
        new Installer(setup, PasswdCommand::put).install(directory, out);
    }

    private Setup setup(Path directory) {
        List<String> nodes = Arguments.list(arguments.value("--nodes", ""));
        Optional<String> acmeUrl = acmeUrl();
        List<String> hosts = Arguments.list(ask(
                "--host",
                "Host names that clients connect to",
                nodes.isEmpty() && acmeUrl.isEmpty() ? "localhost" : ""));
        String user = ask("--user", "First user", "admin");
        String certAnswer = acmeUrl.isPresent()
                ? arguments.value("--cert", NONE)
                : ask("--cert", "Certificate file, or none for a new CA", NONE);
        Optional<Path> cert = path(certAnswer.equalsIgnoreCase(NONE) ? "" : certAnswer);
        Optional<Path> key = path(cert.isEmpty() ? arguments.value("--key", "") : ask("--key", "Key file", ""));
        String alarmUrl = ask("--alarm-url", "Web-hook for alarms", "file://log/alarms.log");
        Path installDir =
                path(arguments.value("--install-dir", "")).orElse(nodes.isEmpty() ? directory : Path.of("/etc/rmqtt"));
        return new Setup(hosts, user, cert, key, alarmUrl, nodes, installDir, acmeUrl, evictsSessions());
    }

    private boolean evictsSessions() {
        String question =
                "When the disk is full, refuse publishers, or evict the sessions that have been offline longest? (refuse, evict)";
        return switch (ask("--when-full", question, "refuse").toLowerCase(Locale.ROOT)) {
            case "refuse" -> false;
            case "evict" -> true;
            default -> throw new IllegalArgumentException("--when-full: expected refuse or evict");
        };
    }

    private Optional<String> acmeUrl() {
        if (!arguments.has("--acme")) {
            if (arguments.has("--acme-url") || arguments.has("--accept-terms")) {
                throw new IllegalArgumentException("--acme-url and --accept-terms require --acme");
            }
            return Optional.empty();
        }
        String url = arguments.value("--acme-url", LETS_ENCRYPT);
        String terms = "the terms of service "
                + (url.equals(LETS_ENCRYPT) ? "at https://letsencrypt.org/repository/" : "of " + url);
        if (!ask("--accept-terms", "Do you accept " + terms + "?", "no").matches("(?i)true|y|yes")) {
            throw new IllegalArgumentException("--acme requires --accept-terms; read " + terms + " first");
        }
        return Optional.of(url);
    }

    @SuppressWarnings("SystemConsoleNull") // it is null without a terminal
    private String ask(String option, String question, String absent) {
        Console console = System.console();
        if (arguments.has(option) || console == null || !Terminal.isAttached()) {
            return arguments.value(option, absent);
        }
        String answer = console.readLine("%s [%s]: ", question, absent);
        return answer == null || answer.isBlank() ? absent : answer.strip();
    }

    private static Optional<Path> path(String text) {
        return text.isEmpty() ? Optional.empty() : Optional.of(UserPaths.resolve(text));
    }
}
