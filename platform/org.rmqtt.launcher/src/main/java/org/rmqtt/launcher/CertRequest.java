package org.rmqtt.launcher;

import static org.rmqtt.launcher.CommandSpecs.option;
import static org.rmqtt.launcher.CommandSpecs.parameter;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Optional;
import org.rmqtt.launcher.cert.CertCommands;
import org.rmqtt.launcher.cert.CertList;
import org.rmqtt.launcher.cert.CertOptions;
import org.rmqtt.launcher.x509.LocalCa;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** The command line of {@code rmqttd cert}. */
record CertRequest(ParseResult options) implements ToolRequest {
    private static final String ADDRESS = "0.0.0.0:" + CertCommands.DEVICE_PORT;
    private static final String LISTED_NAME = "The name that list shows.";

    static CommandSpec spec() {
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
        CommandSpec revoke =
                add(cert, "revoke", "Revokes all certificates of a name. The broker disconnects the device.");
        parameter(revoke, "NAME", LISTED_NAME);
        CommandSpec listen = add(cert, "listen", "Adds a listener on which devices log in with their certificates.");
        option(listen, "--addr", "HOST:PORT", "Its address. Default: " + ADDRESS + ".");
        for (CommandSpec each : new CommandSpec[] {issue, renew}) {
            option(each, "--csr", "FILE", "A certificate signing request. Only its public key is used.");
            option(each, "--host", "NAMES", "Further names or addresses of a server or node, with commas.");
            option(each, "--days", "N", "The validity. Default: " + LocalCa.DEFAULT_DAYS + ".");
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

    @Override
    public boolean needsNode() {
        return false;
    }

    @Override
    public int send(Path dataDir, PrintStream out, PrintStream err) throws IOException {
        try {
            run(UserPaths.resolve(argument(0)), out);
            return 0;
        } catch (IllegalArgumentException e) {
            err.println("rmqttd: " + e.getMessage());
            return 2;
        } catch (GeneralSecurityException e) {
            throw new IOException("failed to sign with the CA: " + e, e);
        }
    }

    private void run(Path root, PrintStream out) throws IOException, GeneralSecurityException {
        String command = options.commandSpec().name();
        if (command.equals("list")) {
            CertList.print(root, out);
            return;
        }
        try (CertCommands commands = new CertCommands(root, path("--ca-key").orElse(root.resolve("ca.key")), out)) {
            switch (command) {
                case "issue" -> issue(commands, argument(1), argument(2));
                case "renew" -> commands.renew(argument(1), certOptions());
                case "revoke" -> commands.revoke(argument(1));
                default -> commands.listen(options.matchedOptionValue("--addr", ADDRESS));
            }
        }
    }

    private void issue(CertCommands commands, String kind, String name) throws IOException, GeneralSecurityException {
        switch (kind) {
            case "device" -> commands.issueDevice(name, certOptions());
            case "server" -> commands.issueServer(name, certOptions());
            case "node" -> commands.issueNode(name, certOptions());
            default -> throw new IllegalArgumentException("unknown kind " + kind + ": expected device, server or node");
        }
    }

    private CertOptions certOptions() {
        String days = options.matchedOptionValue("--days", Integer.toString(LocalCa.DEFAULT_DAYS));
        return new CertOptions(
                path("--csr"),
                InitRequest.list(options.matchedOptionValue("--host", "")),
                days.matches("\\d{1,9}") ? Integer.parseInt(days) : 0);
    }

    private String argument(int index) {
        return options.matchedPositionalValue(index, "");
    }

    private Optional<Path> path(String option) {
        return Optional.ofNullable(options.matchedOption(option))
                .map(matched -> UserPaths.resolve(matched.<Path>getValue().toString()));
    }
}
