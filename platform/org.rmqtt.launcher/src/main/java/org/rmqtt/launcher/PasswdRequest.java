package org.rmqtt.launcher;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.rmqtt.launcher.startup.BundleClasses;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** {@code rmqttd passwd}: changes a password file, whether a node runs or not. The plug-in's own classes do it. */
record PasswdRequest(Path file, List<String> toolArguments) implements ToolRequest {
    static PasswdRequest of(ParseResult result) {
        Path file = result.matchedPositionalValue(0, null);
        String user = result.matchedPositionalValue(1, null);
        String list = result.matchedOptionValue("--names", null);
        boolean generates = result.hasMatchedOption("--generate");
        boolean replaces = result.hasMatchedOption("--replace");
        boolean deletes = result.hasMatchedOption("--delete");
        require((user == null) != (list == null), "passwd requires either USER or --names", result);
        require(generates || (list == null && !replaces), "--names and --replace require --generate", result);
        require(!(generates && deletes), "--generate cannot be combined with --delete", result);
        if (!generates) {
            return new PasswdRequest(file, List.of(deletes ? "delete" : "set", file.toString(), user));
        }
        return new PasswdRequest(
                file,
                List.of(
                        list == null ? "generate" : "generate-list",
                        file.toString(),
                        list == null ? user : list,
                        Boolean.toString(replaces)));
    }

    private static void require(boolean condition, String error, ParseResult result) {
        if (!condition) {
            throw new ParameterException(result.commandSpec().commandLine(), error);
        }
    }

    static CommandSpec spec() {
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
                        "Generates a secret for each name in this file, which has one per line. Prints NAME:SECRET for each.")
                .build());
        spec.addOption(OptionSpec.builder("--replace")
                .type(boolean.class)
                .arity("0")
                .description("Allows a generated secret to replace the password of an existing user.")
                .build());
        CommandLineOptions.addHelp(spec);
        return spec;
    }

    @Override
    public int send(Path dataDir, PrintStream out, PrintStream err) throws IOException {
        boolean isNew = Files.notExists(file);
        int exitCode = run(toolArguments, out, err);
        if (exitCode == 0 && isNew && !Files.exists(file.resolveSibling("rmqtt.toml"))) {
            err.println("rmqttd: created " + file.toAbsolutePath() + ", but there is no rmqtt.toml next to it."
                    + " The broker reads it only if password_file in rmqtt-auth-file.toml names it");
        }
        return exitCode;
    }

    /** Sets a user's password without asking for it. */
    static void put(Path file, String user, String password) throws IOException {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        PrintStream both = new PrintStream(output, true, StandardCharsets.UTF_8);
        if (run(List.of("set", file.toString(), user, password), both, both) != 0) {
            throw new IOException(output.toString(StandardCharsets.UTF_8).strip());
        }
    }

    private static int run(List<String> arguments, PrintStream out, PrintStream err) throws IOException {
        return new BundleClasses(List.of(
                        "org.rmqtt.auth.file-",
                        "org.rmqtt.api-",
                        "org.rmqtt.support-",
                        "org.rmqtt.lib.toml-",
                        "org.rmqtt.lib.crypto-"))
                .run("org.rmqtt.auth.file.PasswdTool", arguments, out, err);
    }
}
