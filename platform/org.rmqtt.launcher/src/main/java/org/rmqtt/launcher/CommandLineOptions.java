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
        CommandLine commandLine = new CommandLine(CommandSpecs.rmqttd()).setOverwrittenOptionsAllowed(true);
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
            for (OptionSpec option : result.matchedOptions()) {
                // commands only ask whether a flag is present, so --force=false would force
                if (option.typeInfo().isBoolean() && !Boolean.TRUE.equals(option.getValue())) {
                    throw new ParameterException(commandLine, option.longestName() + " cannot be false; omit it");
                }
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
            return StoreRequest.of(result);
        }
        if (parent != null && parent.name().equals("user")) {
            return new UserRequest(result.matchedPositionalValue(0, ""));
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
            case "dashboard" -> new DashboardRequest();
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
            case "passwd" -> SetupRequest.passwd(result);
            case "new-plugin" -> NewPluginRequest.of(result);
            case "init" -> SetupRequest.of(name, result);
            case "import" -> ImportRequest.of(result);
            case "stop" -> new StopRequest();
            case "recover" -> new ClusterRequest(name, "");
            default -> throw missingSubcommand(result.commandSpec());
        };
    }

    private static ParameterException missingSubcommand(CommandSpec command) {
        String names = String.join(", ", command.subcommands().keySet()).replaceFirst(", (?=[^,]*$)", " or ");
        return new ParameterException(command.commandLine(), command.name() + " requires a subcommand: " + names);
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
}
