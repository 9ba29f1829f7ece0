package org.rmqtt.launcher;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import org.rmqtt.launcher.startup.BundleClasses;

/**
 * {@code rmqttd store}: works on the folder of the session storage, which no node may have open. The plug-in's own classes do it.
 *
 * @param arguments the command, the folder and perhaps a file
 */
record StoreRequest(List<String> arguments) implements ToolRequest {
    private static final String TOOL = "org.rmqtt.session.storage.tool.StoreTool";

    /** The plug-in and what the tool uses. */
    private static final List<String> BUNDLES = List.of(
            "org.rmqtt.session.storage-",
            "org.rmqtt.api-",
            "org.rmqtt.support-",
            "org.rmqtt.wire-",
            "protobuf-java-",
            "gson-");

    @Override
    public int send(Path dataDir, PrintStream out, PrintStream err) throws IOException {
        return new BundleClasses(BUNDLES).run(TOOL, arguments, out, err);
    }
}
