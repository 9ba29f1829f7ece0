package org.rmqtt.launcher;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import org.rmqtt.launcher.startup.BundleClasses;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** {@code rmqttd passwd}: changes a password file, whether a node runs or not. The plug-in's own classes do it. */
record PasswdRequest(Path file, String user, boolean deletes) implements ToolRequest {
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
                .required(true)
                .description("The user name.")
                .build());
        spec.addOption(OptionSpec.builder("-D", "--delete")
                .type(boolean.class)
                .arity("0")
                .description("Removes the user.")
                .build());
        CommandLineOptions.addHelp(spec);
        return spec;
    }

    @Override
    public int send(Path dataDir, PrintStream out, PrintStream err) throws IOException {
        return new BundleClasses(List.of(
                        "org.rmqtt.auth.file-",
                        "org.rmqtt.api-",
                        "org.rmqtt.support-",
                        "org.rmqtt.lib.toml-",
                        "org.rmqtt.lib.crypto-"))
                .run(
                        "org.rmqtt.auth.file.PasswdTool",
                        List.of(deletes ? "delete" : "set", file.toString(), user),
                        out,
                        err);
    }
}
