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
        store.usageMessage().description("Works on the folder in which a node keeps its sessions.");
        CommandLineOptions.addHelp(store);
        add(store, "check", "Says what is there and what is damaged; changes nothing.", folder());
        add(store, "compact", "Gives back what records take that are of no use any more.", folder());
        add(store, "export", "Writes all records as lines of JSON.", folder(), file("The file to write, or - ."));
        add(
                store,
                "import",
                "Makes a new folder of what export has written.",
                folder(),
                file("The file to read, or - ."));
        CommandSpec backup =
                add(store, BACKUP, "Lets a node that runs copy what it keeps into a new folder.", target());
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
                "0", "FOLDER", "The folder; no node may have it open. In a data folder it is called sessions.");
    }

    private static PositionalParamSpec target() {
        return parameter("0", "FOLDER", "A folder that is empty or not there.");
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
