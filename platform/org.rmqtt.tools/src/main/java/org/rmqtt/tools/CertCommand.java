package org.rmqtt.tools;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Optional;
import org.rmqtt.tools.cert.CertCommands;
import org.rmqtt.tools.cert.CertList;
import org.rmqtt.tools.cert.CertOptions;
import org.rmqtt.tools.x509.LocalCa;

/** {@code rmqttd cert}: dispatches its subcommands. */
record CertCommand(Arguments arguments) {
    private static final String ADDRESS = "0.0.0.0:" + CertCommands.DEVICE_PORT;

    void run(String command, PrintStream out) throws IOException {
        Path root = UserPaths.resolve(argument(0));
        if (command.equals("list")) {
            CertList.print(root, out);
            return;
        }
        try (CertCommands commands = new CertCommands(root, path("--ca-key").orElse(root.resolve("ca.key")), out)) {
            switch (command) {
                case "issue" -> issue(commands, argument(1), argument(2));
                case "renew" -> commands.renew(argument(1), certOptions(), arguments.has("--new-key"));
                case "revoke" -> revoke(commands, argument(1));
                default -> commands.listen(arguments.value("--addr", ADDRESS));
            }
        } catch (GeneralSecurityException e) {
            throw new IOException("failed to sign with the CA: " + e, e);
        }
    }

    private void revoke(CertCommands commands, String name) throws IOException, GeneralSecurityException {
        if (arguments.has("--serial")) {
            commands.revokeSerial(name);
        } else {
            commands.revoke(name);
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
        String days = arguments.value("--days", Integer.toString(LocalCa.DEFAULT_DAYS));
        return new CertOptions(
                path("--csr"),
                Arguments.list(arguments.value("--host", "")),
                days.matches("\\d{1,9}") ? Integer.parseInt(days) : 0);
    }

    private String argument(int index) {
        return arguments.parameters().get(index);
    }

    private Optional<Path> path(String option) {
        return arguments.value(option).map(UserPaths::resolve);
    }
}
