package org.rmqtt.launcher;

import static org.rmqtt.launcher.CommandSpecs.flag;
import static org.rmqtt.launcher.CommandSpecs.option;
import static org.rmqtt.launcher.CommandSpecs.parameter;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.rmqtt.launcher.startup.BundleClasses;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/**
 * {@code rmqttd import}: runs the tool of the module {@code org.rmqtt.mosquitto}.
 *
 * @param arguments the file, then each option as {@code name=value}
 */
record ImportRequest(List<String> arguments) implements ToolRequest {
    private static final List<String> BUNDLES = List.of(
            "org.rmqtt.session.storage-",
            "org.rmqtt.api-",
            "org.rmqtt.support-",
            "org.rmqtt.lib.toml-",
            "org.rmqtt.lib.crypto-",
            "org.rmqtt.wire-",
            "org.rmqtt.bridge.mqtt-",
            "org.rmqtt.auth.file-",
            "org.rmqtt.state-",
            "gson-",
            "protobuf-java-",
            "netty-common-",
            "netty-buffer-",
            "netty-transport-4",
            "netty-codec-base-",
            "netty-codec-mqtt-");

    static CommandSpec spec() {
        CommandSpec spec = CommandSpec.create().name("import");
        spec.usageMessage()
                .description(
                        "Converts Mosquitto's configuration, and copies its sessions and retained messages. Exit code: 0 complete, 1 something was not carried over, 2 error.");
        parameter(spec, "BROKER", "The other broker: mosquitto.");
        parameter(spec, "FILE", "Its configuration file.");
        option(spec, "--out", "DIR", "The directory for the new configuration. Default: imported.");
        option(spec, "--data-dir", "DIR", "The data directory that receives them. Default: data/1.");
        flag(
                spec,
                "--force",
                "Overwrites configuration files. Session storage that a broker has used is never overwritten.");
        option(spec, "--db", "FILE", "The stopped Mosquitto's mosquitto.db or SQLite file. Default: from FILE.");
        flag(spec, "--no-sessions", "Does not copy sessions and their queued messages.");
        flag(spec, "--no-retained", "Does not copy retained messages.");
        option(
                spec,
                "--from",
                "URL",
                "Mosquitto's address, as tcp://host:port or tls://host:port. Default: a listener of FILE.");
        option(
                spec,
                "--username",
                "NAME",
                "A user who may read all topics. The password is read from the terminal or standard input.");
        option(spec, "--cafile", "FILE", "The CA certificate for a tls:// address.");
        option(spec, "--cert", "FILE", "A client certificate.");
        option(spec, "--key", "FILE", "Its private key.");
        CommandLineOptions.addHelp(spec);
        return spec;
    }

    static ImportRequest of(ParseResult result) {
        String broker = result.matchedPositionalValue(0, "");
        if (!broker.equalsIgnoreCase("mosquitto")) {
            throw new ParameterException(
                    result.commandSpec().commandLine(),
                    "cannot import from " + broker + "; only mosquitto is supported");
        }
        List<String> arguments = new ArrayList<>();
        arguments.add(result.matchedPositionalValue(1, ""));
        result.matchedOptions()
                .forEach(option -> arguments.add(option.longestName() + "=" + option.<Object>getValue()));
        return new ImportRequest(arguments);
    }

    @Override
    public boolean needsNode() {
        return false;
    }

    @Override
    public int failure() {
        return 2;
    }

    @Override
    public int send(Path dataDir, PrintStream out, PrintStream err) throws IOException {
        LogSetup.begin();
        // without a configuration, Logback prints the debug lines of every library
        ((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME)).setLevel(Level.WARN);
        BundleClasses classes = new BundleClasses(BUNDLES);
        classes.read("mosquitto-import.jar");
        return classes.run("org.rmqtt.mosquitto.ImportTool", arguments, out, err);
    }
}
