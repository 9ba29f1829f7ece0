package org.rmqtt.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.rmqtt.launcher.startup.BundleClasses;
import org.rmqtt.launcher.startup.BundleStore;
import org.rmqtt.support.backup.FileTrees;
import org.rmqtt.support.backup.NodeLayout;
import org.rmqtt.support.link.LinkCommand;
import org.rmqtt.support.lock.FolderLock;
import org.slf4j.LoggerFactory;

/** The node that {@code rmqttd link} changes: through its shell if it runs, and otherwise with the same code in this process. */
record LinkTarget(CommandLineOptions node, Path dataDir) {
    private static final String LOCK = ".link.lock";
    private static final long LOCK_MILLIS = 120_000;
    private static final int UNKNOWN_COMMAND = 2;

    /** Gives the answer that {@link LinkCommand} describes. */
    String execute(LinkCommand command) throws IOException {
        NodeDirectories.requireReadable(dataDir);
        ByteArrayOutputStream answer = new ByteArrayOutputStream();
        PrintStream both = new PrintStream(answer, true, UTF_8);
        if (!DataLock.isHeld(dataDir)) {
            editFiles(command, both);
        } else if (!Files.isReadable(dataDir.resolve("shell"))) {
            throw new IOException("the node is running, but its shell is not available. Wait until it has started,"
                    + " set shell.enable = true, or stop the node");
        } else {
            String line = command.encode().stream().collect(Collectors.joining("' '", "linksetup '", "'"));
            int status = new ShellRequest(line, "").send(dataDir, both, both);
            if (status != 0) {
                throw new IOException(
                        status == UNKNOWN_COMMAND
                                ? "the node is still starting"
                                : answer.toString(UTF_8).strip());
            }
        }
        return answer.toString(UTF_8);
    }

    @SuppressWarnings("try")
    private void editFiles(LinkCommand command, PrintStream answer) throws IOException {
        NodeLayout last = NodeLayout.ofLastStart(dataDir).orElse(null);
        Path main = node.configFile() == null && last != null && last.configFile() != null
                ? last.configFile()
                : NodeDirectories.of(node).configFile();
        if (main == null) {
            throw new IOException("no configuration file was found; name rmqtt.toml with -f");
        }
        List<String> arguments = new ArrayList<>(List.of(
                main.normalize().toString(),
                dataDir.toString(),
                String.join(",", BundleStore.resources()),
                last == null ? "" : Objects.toString(last.pluginsDir(), "")));
        arguments.addAll(command.encode());
        BundleClasses classes = new BundleClasses(CheckRequest.CONFIG_BUNDLES);
        Path home = Objects.requireNonNull(main.getParent());
        Path lockDir = Files.isWritable(home) ? home : dataDir;
        if (!Files.isWritable(lockDir)) {
            throw new IOException("neither " + home + " nor " + dataDir + " is writable; run this as the node's user");
        }
        // two commands would otherwise overwrite each other's change
        try (FolderLock lock = FolderLock.take(lockDir, LOCK, LOCK_MILLIS)) {
            FileTrees.handOver(lockDir.resolve(LOCK), lockDir);
            LogSetup.begin();
            // the log would go to standard output, which may be the site's file
            if (LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME) instanceof Logger root) {
                root.setLevel(Level.OFF);
            }
            classes.run("org.rmqtt.config.link.LinkTool", arguments, answer, answer);
        }
    }
}
