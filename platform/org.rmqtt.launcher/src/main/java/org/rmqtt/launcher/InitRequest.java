package org.rmqtt.launcher;

import static org.rmqtt.launcher.CommandSpecs.flag;
import static org.rmqtt.launcher.CommandSpecs.option;
import static org.rmqtt.launcher.CommandSpecs.parameter;

import java.io.Console;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.rmqtt.launcher.init.Installer;
import org.rmqtt.launcher.init.Setup;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** {@code rmqttd init}: takes a {@link Setup} from the options. On a terminal, it asks for what they leave open. */
record InitRequest(ParseResult options) implements ToolRequest {
    private static final String NONE = "none";
    private static final String LETS_ENCRYPT = "https://acme-v02.api.letsencrypt.org/directory";

    static CommandSpec spec() {
        CommandSpec spec = CommandSpec.create().name("init");
        spec.usageMessage()
                .description("Writes a configuration with TLS, a first user, access rules and an API token."
                        + " It overwrites nothing. On a terminal, it asks for what the options leave open.");
        parameter(spec, "DIR", "The directory for the files.");
        option(
                spec,
                "--host",
                "NAMES",
                "The names or addresses that clients connect to, with commas. Default: localhost.");
        option(spec, "--user", "NAME", "The first user, who gets a random password. Default: admin.");
        option(spec, "--cert", "FILE", "The server's certificate chain, as PEM. Default: none, for one from a new CA.");
        option(spec, "--key", "FILE", "Its private key.");
        flag(spec, "--acme", "Obtains and renews a public certificate for --host. The CA connects to port 80.");
        option(spec, "--acme-url", "URL", "The directory of the ACME CA. Default: that of Let's Encrypt.");
        flag(spec, "--accept-terms", "Accepts the terms of service of the ACME CA.");
        option(spec, "--alarm-url", "URL", "A web-hook for alarms. Default: log/alarms.log in the data directory.");
        option(spec, "--nodes", "HOSTS", "The nodes of a Raft cluster, with commas. Each gets a directory in DIR.");
        option(
                spec,
                "--install-dir",
                "DIR",
                "Where the broker will find the files. Default: DIR; with --nodes, /etc/rmqtt.");
        CommandLineOptions.addHelp(spec);
        return spec;
    }

    @Override
    public boolean needsNode() {
        return false;
    }

    @Override
    public int send(Path dataDir, PrintStream out, PrintStream err) throws IOException {
        Path directory = UserPaths.resolve(options.matchedPositionalValue(0, ""));
        try {
            Setup setup = setup(directory);
            if (setup.cert().isPresent()) {
                KeyCheck.require(setup.cert().get(), setup.key().orElseThrow(), err);
            }
            new Installer(setup, PasswdRequest::put).install(directory, out);
            return 0;
        } catch (IllegalArgumentException e) {
            err.println("rmqttd: " + e.getMessage());
            return 2;
        }
    }

    private Setup setup(Path directory) {
        List<String> nodes = list(value("--nodes", ""));
        Optional<String> acmeUrl = acmeUrl();
        List<String> hosts = list(ask(
                "--host",
                "Host names that clients connect to",
                nodes.isEmpty() && acmeUrl.isEmpty() ? "localhost" : ""));
        String user = ask("--user", "First user", "admin");
        String certAnswer = acmeUrl.isPresent()
                ? value("--cert", NONE)
                : ask("--cert", "Certificate file, or none for a new CA", NONE);
        Optional<Path> cert = path(certAnswer.equalsIgnoreCase(NONE) ? "" : certAnswer);
        Optional<Path> key = path(cert.isEmpty() ? value("--key", "") : ask("--key", "Key file", ""));
        String alarmUrl = ask("--alarm-url", "Web-hook for alarms", "file://log/alarms.log");
        Path installDir = path(value("--install-dir", "")).orElse(nodes.isEmpty() ? directory : Path.of("/etc/rmqtt"));
        return new Setup(hosts, user, cert, key, alarmUrl, nodes, installDir, acmeUrl);
    }

    private Optional<String> acmeUrl() {
        if (!options.hasMatchedOption("--acme")) {
            if (options.hasMatchedOption("--acme-url") || options.hasMatchedOption("--accept-terms")) {
                throw new IllegalArgumentException("--acme-url and --accept-terms require --acme");
            }
            return Optional.empty();
        }
        String url = value("--acme-url", LETS_ENCRYPT);
        String terms = "the terms of service "
                + (url.equals(LETS_ENCRYPT) ? "at https://letsencrypt.org/repository/" : "of " + url);
        if (!ask("--accept-terms", "Do you accept " + terms + "?", "no").matches("(?i)true|y|yes")) {
            throw new IllegalArgumentException("--acme requires --accept-terms; read " + terms + " first");
        }
        return Optional.of(url);
    }

    private String value(String option, String absent) {
        return options.<Object>matchedOptionValue(option, absent).toString();
    }

    @SuppressWarnings("SystemConsoleNull") // it is null in Java 17 and 25
    private String ask(String option, String question, String absent) {
        Console console = System.console();
        if (options.hasMatchedOption(option) || console == null || !isTerminal(console)) {
            return value(option, absent);
        }
        String answer = console.readLine("%s [%s]: ", question, absent);
        return answer == null || answer.isBlank() ? absent : answer.strip();
    }

    /** Java 22 to 24 have a console for a pipe too, and a method that tells them apart. */
    private static boolean isTerminal(Console console) {
        try {
            return Boolean.TRUE.equals(Console.class.getMethod("isTerminal").invoke(console));
        } catch (ReflectiveOperationException e) {
            return true;
        }
    }

    static List<String> list(String text) {
        return Stream.of(text.split(",", -1))
                .map(String::strip)
                .filter(each -> !each.isEmpty())
                .toList();
    }

    private static Optional<Path> path(String text) {
        return text.isEmpty() ? Optional.empty() : Optional.of(UserPaths.resolve(text));
    }
}
