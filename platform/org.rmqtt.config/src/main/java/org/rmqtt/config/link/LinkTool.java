package org.rmqtt.config.link;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import org.rmqtt.config.key.PluginCatalog;
import org.rmqtt.support.link.LinkCommand;
import org.rmqtt.support.link.LinkRequests;
import org.rmqtt.support.link.LinkStore;

/** Executes {@code rmqttd link} without the framework. */
public final class LinkTool {
    private static final int FIRST_WORD = 4;

    private LinkTool() {}

    /**
     * The entry point for a stopped node.
     *
     * @param arguments the configuration file, the data directory, the resources that are bundles with commas, the plug-in directory
     *     or an empty string, and the encoded command
     */
    public static int run(String[] arguments, PrintStream out, PrintStream err) throws IOException {
        PluginCatalog catalog = PluginCatalog.inResources(
                LinkTool.class.getClassLoader(),
                List.of(arguments[2].split(",", -1)),
                arguments[3].isEmpty() ? null : arguments[3]);
        LinkStore store = new StoppedNode(catalog, Path.of(arguments[0]), Path.of(arguments[1]));
        out.print(LinkRequests.execute(
                store, LinkCommand.decode(List.of(arguments).subList(FIRST_WORD, arguments.length))));
        return 0;
    }
}
