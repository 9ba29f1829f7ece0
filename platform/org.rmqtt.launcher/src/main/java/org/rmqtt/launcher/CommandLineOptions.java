package org.rmqtt.launcher;

import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/**
 * The command line, with RMQTT's options.
 *
 * @param configFile the file of {@code -f}, or null
 * @param dataDir the directory of {@code --data-dir}, or null
 * @param pluginsDir the directory of {@code --plugins-dir}, or null
 * @param overrides RMQTT keys with the values that options give them; a list is separated by blanks
 * @param request what to ask of a node that runs, instead of starting one, or null
 * @param exitCode the code to exit with at once, or -1 to go on
 */
record CommandLineOptions(
        Path configFile,
        Path dataDir,
        Path pluginsDir,
        Map<String, String> overrides,
        ToolRequest request,
        int exitCode) {

    private static final int USAGE_ERROR = 2;

    static CommandLineOptions parse(String[] args, PrintStream out, PrintStream err) {
        CommandLineOptions plain = PlainOptions.parse(args);
        return plain == null ? parseAny(args, out, err) : plain;
    }

    /** Parses what there is; the same as {@link PlainOptions} where that knows it. */
    static CommandLineOptions parseAny(String[] args, PrintStream out, PrintStream err) {
        // an image has options already, and what somebody adds wins; that is no news
        CommandLine.tracer().setLevel(CommandLine.TraceLevel.OFF);
        CommandLine commandLine = new CommandLine(spec()).setOverwrittenOptionsAllowed(true);
        try {
            ParseResult result = commandLine.parseArgs(args);
            while (result.hasSubcommand()) {
                if (!result.matchedOptions().isEmpty()) {
                    throw new ParameterException(
                            commandLine,
                            "options must follow the subcommand, as in: rmqttd cluster backup --id 2 FILE");
                }
                result = result.subcommand();
            }
            if (result.isUsageHelpRequested()) {
                result.commandSpec().commandLine().usage(out);
                return exit(0);
            }
            if (result.isVersionHelpRequested()) {
                out.println("rmqttd " + Version.text());
                return exit(0);
            }
            return read(result, request(result));
        } catch (ParameterException e) {
            err.println("rmqttd: " + e.getMessage());
            err.println("Try 'rmqttd --help'.");
            return exit(USAGE_ERROR);
        }
    }

    private static CommandLineOptions exit(int code) {
        return new CommandLineOptions(null, null, null, Map.of(), null, code);
    }

    private static ToolRequest request(ParseResult result) {
        String name = result.commandSpec().name();
        CommandSpec parent = result.commandSpec().parent();
        if (parent != null && parent.name().equals("store")) {
            return StoreCommands.request(result);
        }
        if (parent != null && parent.name().equals("cert")) {
            return SetupRequest.of("cert " + name, result);
        }
        if (parent != null && parent.name().equals("link")) {
            return new LinkRequest(read(result, null), result);
        }
        if (parent != null && parent.name().equals("cluster") && name.matches("backup|restore")) {
            Path file = result.matchedPositionalValue(0, null);
            return new ClusterRequest(name, file.toAbsolutePath().normalize().toString());
        }
        return switch (name) {
            case "rmqttd" -> null;
            case "check" ->
                new CheckRequest(
                        read(result, null),
                        result.matchedOptionValue("--reference", null),
                        result.hasMatchedOption("--production"),
                        result.hasMatchedOption("--rollback"));
            case "zones", "status", "finalize" -> new ShellRequest(name, "");
            case "backup" ->
                new BackupRequest(
                        read(result, null), result.matchedPositionalValue(0, ""), result.hasMatchedOption("--force"));
            case "restore" -> RestoreRequest.of(read(result, null), result);
            case "shell" ->
                ShellRequest.of(
                        List.of(result.matchedPositionalValue(0, new String[0])),
                        (result.hasMatchedOption("--json") ? "--json " : "")
                                + (result.hasMatchedOption("--local") ? "--local " : ""));
            case "passwd" -> SetupCommands.passwdRequest(result);
            case "new-plugin" -> NewPluginRequest.of(result);
            case "init" -> SetupRequest.of(name, result);
            case "import" -> ImportRequest.of(result);
            case "stop" -> new StopRequest();
            case "recover" -> new ClusterRequest(name, "");
            case "cert" ->
                throw new ParameterException(
                        result.commandSpec().commandLine(),
                        "cert requires a subcommand: issue, list, renew, revoke or listen");
            case "link" ->
                throw new ParameterException(
                        result.commandSpec().commandLine(), "link requires a subcommand: add, join or remove");
            case "store" ->
                throw new ParameterException(
                        result.commandSpec().commandLine(),
                        "store requires a subcommand: check, compact, export, import or backup");
            default ->
                throw new ParameterException(
                        result.commandSpec().commandLine(),
                        "cluster requires a subcommand: backup, restore, recover, zones, status or finalize");
        };
    }

    private static CommandLineOptions read(ParseResult result, ToolRequest request) {
        Map<String, String> overrides = new LinkedHashMap<>();
        if (result.hasMatchedOption("--id")) {
            int id = result.matchedOptionValue("--id", 0);
            if (id < 1) {
                throw new ParameterException(
                        result.commandSpec().commandLine(),
                        "--id " + id + " is out of range: expected 1 to 2147483647");
            }
            overrides.put("node.id", Integer.toString(id));
        }
        list(result, "--plugins-default-startups", "plugins.default_startups", overrides);
        list(result, "--node-grpc-addrs", "node_grpc_addrs", overrides);
        list(result, "--raft-peer-addrs", "raft_peer_addrs", overrides);
        if (result.hasMatchedOption("--raft-leader-id")) {
            overrides.put("leader_id", Integer.toString(result.matchedOptionValue("--raft-leader-id", 0)));
        }
        if (result.matchedOptionValue("--bootstrap-majority", false)) {
            overrides.put("bootstrap_majority", "true");
        }
        return new CommandLineOptions(
                result.matchedOptionValue("--config", null),
                result.matchedOptionValue("--data-dir", null),
                result.matchedOptionValue("--plugins-dir", null),
                overrides,
                request,
                -1);
    }

    private static void list(ParseResult result, String option, String key, Map<String, String> overrides) {
        if (result.hasMatchedOption(option)) {
            String[] values = result.matchedOptionValue(option, new String[0]);
            overrides.put(key, String.join(" ", Arrays.asList(values)));
        }
    }

    private static CommandSpec spec() {
        CommandSpec spec = CommandSpec.create().name("rmqttd");
        spec.usageMessage()
                .description(
                        "An MQTT broker whose plug-ins can be installed, updated and removed while clients stay connected.");
        addNode(spec);
        addStart(spec);
        spec.addOption(OptionSpec.builder("-V", "--version")
                .versionHelp(true)
                .description("Prints the version.")
                .build());
        OptionSpec reference = OptionSpec.builder("--reference")
                .paramLabel("PLUGIN")
                .type(String.class)
                .description("Prints the keys that a plug-in declares, as a Markdown page, instead of checking.")
                .build();
        CommandSpec check = command(
                        "check",
                        "Validates the configuration and explains each key, without starting the broker. Exit code: 0 valid, 1 warnings, 2 errors.")
                .addOption(reference)
                .addOption(OptionSpec.builder("--production")
                        .type(boolean.class)
                        .arity("0")
                        .description("Also goes through the production checklist. An open item gives exit code 1.")
                        .build())
                .addOption(OptionSpec.builder("--rollback")
                        .type(boolean.class)
                        .arity("0")
                        .description("Also warns of each key or value that an earlier release does not accept.")
                        .build());
        addStart(check);
        spec.addSubcommand("backup", BackupRequest.spec());
        spec.addSubcommand("cert", SetupCommands.cert());
        spec.addSubcommand("check", check);
        spec.addSubcommand("cluster", cluster());
        spec.addSubcommand("import", ImportRequest.spec());
        spec.addSubcommand("init", SetupCommands.init());
        spec.addSubcommand("link", LinkRequest.spec());
        spec.addSubcommand("new-plugin", NewPluginRequest.spec());
        spec.addSubcommand("passwd", SetupCommands.passwd());
        spec.addSubcommand("restore", RestoreRequest.spec());
        spec.addSubcommand("shell", shell());
        spec.addSubcommand(
                "stop", command("stop", "Shuts a running node down gracefully, and waits until it has exited."));
        spec.addSubcommand("store", StoreCommands.spec());
        return spec;
    }

    /** The options that say which node is meant. */
    static void addNode(CommandSpec spec) {
        spec.addOption(OptionSpec.builder("-f", "--config")
                .type(Path.class)
                .paramLabel("FILE")
                .description(
                        "The configuration file. Default: the first that exists of ./rmqtt.toml, ./config/rmqtt.toml, the distribution's file and /etc/rmqtt/rmqtt.toml; otherwise the built-in configuration.")
                .build());
        spec.addOption(OptionSpec.builder("--id")
                .type(Integer.class)
                .paramLabel("N")
                .description("The node id.")
                .build());
        spec.addOption(OptionSpec.builder("--data-dir")
                .type(Path.class)
                .paramLabel("DIR")
                .description(
                        "The data directory. Default: data/<id>, in the working directory or beside the configuration file. The node persists its state here.")
                .build());
        addHelp(spec);
    }

    static void addHelp(CommandSpec spec) {
        spec.addOption(OptionSpec.builder("-h", "--help")
                .usageHelp(true)
                .description("Prints this help.")
                .build());
    }

    private static void addStart(CommandSpec spec) {
        spec.addOption(names("--plugins-default-startups", "NAME", "The plug-ins to start."));
        spec.addOption(names("--node-grpc-addrs", "ID@HOST:PORT", "The gRPC addresses of all nodes."));
        spec.addOption(names("--raft-peer-addrs", "ID@HOST:PORT", "The Raft addresses of all nodes."));
        spec.addOption(OptionSpec.builder("--raft-leader-id")
                .type(Integer.class)
                .paramLabel("N")
                .description("The preferred leader; 0 for none.")
                .build());
        spec.addOption(OptionSpec.builder("--bootstrap-majority")
                .type(boolean.class)
                .arity("0")
                .description(
                        "Forms a new cluster from a majority of the listed nodes. Use it manually, once, on one node.")
                .build());
        spec.addOption(OptionSpec.builder("--plugins-dir")
                .type(Path.class)
                .paramLabel("DIR")
                .description(
                        "A directory of plug-in jars. They are installed, updated and removed while the broker runs.")
                .build());
    }

    private static CommandSpec shell() {
        CommandSpec shell = command(
                "shell",
                "Runs a command on a running node and prints the result. Without COMMAND, reads commands from standard input. 'help' lists the commands.",
                PositionalParamSpec.builder()
                        .type(String[].class)
                        .paramLabel("COMMAND")
                        .index("0..*")
                        .arity("0..*")
                        .description("The command with its arguments.")
                        .build());
        shell.addOption(OptionSpec.builder("--json")
                .description("Prints the result as JSON.")
                .build());
        shell.addOption(OptionSpec.builder("--local")
                .description("Queries only this node.")
                .build());
        shell.parser().stopAtPositional(true);
        return shell;
    }

    private static CommandSpec cluster() {
        CommandSpec cluster = CommandSpec.create().name("cluster");
        cluster.usageMessage()
                .description(
                        "Backs up, restores, recovers or updates the cluster. The request reaches a running node through its data directory.");
        addNode(cluster);
        cluster.addSubcommand(
                "backup",
                command("backup", "Writes a backup of the cluster state to a file.", file("The file to write.")));
        cluster.addSubcommand(
                "restore",
                command(
                        "restore",
                        "Creates a new single-node cluster from a backup. The node must run alone, with an empty storage.dir.",
                        file("The file to read.")));
        CommandSpec recover = command(
                "recover",
                "Creates a new single-node cluster from this node's persisted state, after the quorum is permanently lost.");
        recover.addOption(OptionSpec.builder("--yes-lose-uncommitted")
                .type(boolean.class)
                .arity("0")
                .required(true)
                .description("Confirms that data stored only on the lost nodes may be lost.")
                .build());
        cluster.addSubcommand("recover", recover);
        cluster.addSubcommand("zones", command("zones", "Shows which zones the cluster could lose now."));
        cluster.addSubcommand(
                "status",
                command("status", "Shows whether the last update can be rolled back, and which keys to remove first."));
        cluster.addSubcommand(
                "finalize",
                command(
                        "finalize",
                        "Finalizes the last update, also on a single node. It cannot be rolled back then."));
        return cluster;
    }

    private static CommandSpec command(String name, String description, PositionalParamSpec... parameters) {
        CommandSpec spec = CommandSpec.create().name(name);
        spec.usageMessage().description(description);
        for (PositionalParamSpec parameter : parameters) {
            spec.addPositional(parameter);
        }
        addNode(spec);
        return spec;
    }

    private static PositionalParamSpec file(String description) {
        return PositionalParamSpec.builder()
                .type(Path.class)
                .paramLabel("FILE")
                .index("0")
                .arity("1")
                .required(true)
                .description(description)
                .build();
    }

    private static OptionSpec names(String option, String label, String description) {
        return OptionSpec.builder(option)
                .type(String[].class)
                .arity("1..*")
                .paramLabel(label)
                .description(description)
                .build();
    }
}
