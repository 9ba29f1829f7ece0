package org.rmqtt.launcher;

import java.io.IOException;
import java.io.PrintStream;
import java.net.URISyntaxException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** {@code rmqttd new-plugin}: writes a {@link PluginProject} from the SDK next to the executable jar. */
record NewPluginRequest(Path directory, PluginProject project) implements ToolRequest {
    static CommandSpec spec() {
        CommandSpec spec = CommandSpec.create().name("new-plugin");
        spec.usageMessage().description("Creates a Maven project for a plug-in, with an example and its test.");
        spec.addPositional(PositionalParamSpec.builder()
                .type(Path.class)
                .paramLabel("DIR")
                .index("0")
                .required(true)
                .description("The project's directory, which must be new or empty.")
                .build());
        spec.addOption(OptionSpec.builder("--name")
                .type(String.class)
                .paramLabel("NAME")
                .description("The plug-in's name, such as payload-limit. Default: the name of DIR.")
                .build());
        spec.addOption(OptionSpec.builder("--package")
                .type(String.class)
                .paramLabel("PACKAGE")
                .description("The Java package and Maven group id. Default: com.example.NAME, without hyphens.")
                .build());
        CommandLineOptions.addHelp(spec);
        return spec;
    }

    static NewPluginRequest of(ParseResult result) {
        Path directory = result.matchedPositionalValue(0, null);
        Path last = directory.toAbsolutePath().normalize().getFileName();
        String name = result.matchedOptionValue("--name", last == null ? "" : last.toString());
        String javaPackage = result.matchedOptionValue("--package", "com.example." + name.replace("-", ""));
        try {
            return new NewPluginRequest(directory, new PluginProject(name, javaPackage));
        } catch (IllegalArgumentException e) {
            throw new ParameterException(result.commandSpec().commandLine(), e.getMessage());
        }
    }

    @Override
    public boolean needsNode() {
        return false;
    }

    @Override
    public int send(Path dataDir, PrintStream out, PrintStream err) throws IOException {
        try {
            project.write(sdk(), directory);
        } catch (FileSystemException e) {
            // its message may be only a path
            throw new IOException("cannot create the project in " + directory + ": " + e, e);
        }
        out.println("Created the plug-in " + project.name() + " in " + directory + ".");
        out.println("Run 'mvn package' there, and copy target/" + project.name()
                + ".jar into the broker's --plugins-dir directory.");
        return 0;
    }

    private static Path sdk() throws IOException {
        try {
            return Path.of(Main.class
                            .getProtectionDomain()
                            .getCodeSource()
                            .getLocation()
                            .toURI())
                    .resolveSibling("sdk");
        } catch (URISyntaxException e) {
            throw new IOException("cannot locate rmqtt.jar: " + e.getMessage(), e);
        }
    }
}
