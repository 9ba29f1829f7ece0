package org.rmqtt.launcher;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParseResult;

/** The commands of {@code rmqttd store}. */
final class StoreCommands {
    private static final String BACKUP = "backup";

    private StoreCommands() {}

    static CommandSpec spec() {
        CommandSpec store = CommandSpec.create().name("store");
        store.usageMessage().description("Maintains the session store of a node.");
        CommandLineOptions.addHelp(store);
        add(store, "check", "Reports the contents of the store and any corruption. Changes nothing.", folder());
        add(store, "compact", "Reclaims the disk space of obsolete records.", folder());
        add(
                store,
                "export",
                "Exports all records as JSON Lines.",
                folder(),
                file("The file to write, or - for standard output."));
        add(
                store,
                "import",
                "Creates a new store from an export.",
                folder(),
                file("The file to read, or - for standard input."));
        CommandSpec backup = add(store, BACKUP, "Makes a running node copy its store to a new directory.", target());
        CommandLineOptions.addNode(backup);
        return store;
    }

    private static CommandSpec add(
            CommandSpec store, String name, String description, PositionalParamSpec... parameters) {
        CommandSpec spec = CommandSpec.create().name(name);
        spec.usageMessage().description(description);
        for (PositionalParamSpec parameter : parameters) {
            spec.addPositional(parameter);
        }
        if (!name.equals(BACKUP)) {
            CommandLineOptions.addHelp(spec);
        }
        store.addSubcommand(name, spec);
        return spec;
    }

    private static PositionalParamSpec folder() {
        return parameter(
                "0",
                "DIR",
                "The store directory: sessions in the data directory by default. No node may have it open.");
    }

    private static PositionalParamSpec target() {
        return parameter("0", "DIR", "The target directory. It must be empty or not exist.");
    }

    private static PositionalParamSpec file(String description) {
        return parameter("1", "FILE", description);
    }

    private static PositionalParamSpec parameter(String index, String label, String description) {
        return PositionalParamSpec.builder()
                .type(Path.class)
                .paramLabel(label)
                .index(index)
                .arity("1")
                .required(true)
                .description(description)
                .build();
    }

    static ToolRequest request(ParseResult result) {
        String name = result.commandSpec().name();
        Path folder = result.matchedPositionalValue(0, null);
        if (name.equals(BACKUP)) {
            // the node may have another working directory
            return ShellRequest.of(
                    List.of("backup", folder.toAbsolutePath().normalize().toString()), "");
        }
        List<String> arguments = new ArrayList<>(List.of(name, folder.toString()));
        Path file = result.matchedPositionalValue(1, null);
        if (file != null) {
            arguments.add(file.toString());
        }
        return new StoreRequest(arguments);
    }
}
