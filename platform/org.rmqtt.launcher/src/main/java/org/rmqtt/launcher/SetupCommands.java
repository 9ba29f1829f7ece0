package org.rmqtt.launcher;

import static org.rmqtt.launcher.CommandSpecs.flag;
import static org.rmqtt.launcher.CommandSpecs.option;
import static org.rmqtt.launcher.CommandSpecs.parameter;

import java.nio.file.Path;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** The command lines of {@code rmqttd init}, {@code cert} and {@code passwd}. They are here so that {@code --help} loads no tool. */
final class SetupCommands {
    private static final String LISTED_NAME = "The name that list shows.";

    private SetupCommands() {}

    static CommandSpec init() {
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

    static CommandSpec cert() {
        CommandSpec cert = CommandSpec.create().name("cert");
        cert.usageMessage().description("Manages certificates with the CA that init has created.");
        CommandLineOptions.addHelp(cert);
        CommandSpec issue =
                add(cert, "issue", "Issues a certificate, with a new key or from a CSR. It overwrites nothing.");
        parameter(issue, "KIND", "device, server, or node for an added node of a cluster.");
        parameter(issue, "NAME", "The user name of a device, or the host of a server or node.");
        add(cert, "list", "Lists the certificates.");
        CommandSpec renew = add(cert, "renew", "Replaces a certificate by a new one for the same key.");
        parameter(renew, "NAME", LISTED_NAME);
        flag(renew, "--new-key", "Also replaces the private key by a new one.");
        CommandSpec revoke =
                add(cert, "revoke", "Revokes all certificates of a name. The broker disconnects the device.");
        parameter(revoke, "NAME", LISTED_NAME);
        flag(revoke, "--serial", "NAME is the hexadecimal serial number of one certificate, which need not be listed.");
        CommandSpec listen = add(cert, "listen", "Adds a listener on which devices log in with their certificates.");
        option(listen, "--addr", "HOST:PORT", "Its address. Default: 0.0.0.0:8884.");
        for (CommandSpec each : new CommandSpec[] {issue, renew}) {
            option(each, "--csr", "FILE", "A certificate signing request. Only its public key is used.");
            option(each, "--host", "NAMES", "Further names or addresses of a server or node, with commas.");
            option(each, "--days", "N", "The validity. Default: 820.");
        }
        for (CommandSpec each : new CommandSpec[] {issue, renew, revoke, listen}) {
            option(each, "--ca-key", "FILE", "The CA's private key. Default: ca.key in DIR.");
        }
        return cert;
    }

    private static CommandSpec add(CommandSpec cert, String name, String description) {
        CommandSpec spec = CommandSpec.create().name(name);
        spec.usageMessage().description(description);
        parameter(spec, "DIR", "The directory that init has written.");
        CommandLineOptions.addHelp(spec);
        cert.addSubcommand(name, spec);
        return spec;
    }

    static CommandSpec passwd() {
        CommandSpec spec = CommandSpec.create().name("passwd");
        spec.usageMessage()
                .description(
                        "Adds a user to a password file of rmqtt-auth-file, or changes the user's password. Prompts for the password, or reads it from the first line of standard input.");
        spec.addPositional(PositionalParamSpec.builder()
                .type(Path.class)
                .paramLabel("FILE")
                .index("0")
                .required(true)
                .description("The password file, such as config/passwd. It is created if it does not exist.")
                .build());
        spec.addPositional(PositionalParamSpec.builder()
                .type(String.class)
                .paramLabel("USER")
                .index("1")
                .arity("0..1")
                .description("The user name.")
                .build());
        spec.addOption(OptionSpec.builder("-D", "--delete")
                .type(boolean.class)
                .arity("0")
                .description("Removes the user.")
                .build());
        spec.addOption(OptionSpec.builder("--generate")
                .type(boolean.class)
                .arity("0")
                .description(
                        "Generates a random secret as the password, and prints it once. Use this for devices: their logins need no slow hash.")
                .build());
        spec.addOption(OptionSpec.builder("--names")
                .type(String.class)
                .paramLabel("LIST")
                .description(
                        "Generates a secret for each name in this file, which has one per line or is CSV with the names in its first column. Prints NAME:SECRET for each.")
                .build());
        spec.addOption(OptionSpec.builder("--header")
                .type(boolean.class)
                .arity("0")
                .description("Skips the first row of LIST.")
                .build());
        spec.addOption(OptionSpec.builder("--no-header")
                .type(boolean.class)
                .arity("0")
                .description("Reads the first row of LIST as a user, even if it looks like a header.")
                .build());
        spec.addOption(OptionSpec.builder("--replace")
                .type(boolean.class)
                .arity("0")
                .description("Allows a generated secret to replace the password of an existing user.")
                .build());
        CommandLineOptions.addHelp(spec);
        return spec;
    }

    /** Refuses the combinations of options that {@code passwd} does not have. */
    static SetupRequest passwdRequest(ParseResult result) {
        boolean hasList = result.hasMatchedOption("--names");
        boolean generates = result.hasMatchedOption("--generate");
        require(result.hasMatchedPositional(1) != hasList, "passwd requires either USER or --names", result);
        require(
                generates || (!hasList && !result.hasMatchedOption("--replace")),
                "--names and --replace require --generate",
                result);
        require(
                !(generates && result.hasMatchedOption("--delete")),
                "--generate cannot be combined with --delete",
                result);
        boolean hasHeader = result.hasMatchedOption("--header");
        boolean hasNoHeader = result.hasMatchedOption("--no-header");
        require(hasList || !(hasHeader || hasNoHeader), "--header and --no-header require --names", result);
        require(!(hasHeader && hasNoHeader), "--header cannot be combined with --no-header", result);
        return SetupRequest.of("passwd", result);
    }

    private static void require(boolean condition, String error, ParseResult result) {
        if (!condition) {
            throw new ParameterException(result.commandSpec().commandLine(), error);
        }
    }
}
