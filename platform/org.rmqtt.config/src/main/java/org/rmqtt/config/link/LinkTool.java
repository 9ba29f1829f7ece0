package org.rmqtt.config.link;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import org.rmqtt.config.key.PluginCatalog;
import org.rmqtt.support.link.LinkCommand;
import org.rmqtt.support.link.LinkSetup;

/** Executes the commands of {@code rmqttd link}. */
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
        out.print(execute(store, LinkCommand.decode(List.of(arguments).subList(FIRST_WORD, arguments.length))));
        return 0;
    }

    /** Gives the answer that {@link LinkCommand} describes. */
    static String execute(LinkStore store, LinkCommand command) throws IOException {
        LinkEditor editor = new LinkEditor(store);
        boolean replaces = !command.value("replace").isEmpty();
        String siteFile = "";
        try {
            switch (command.verb()) {
                case "add" ->
                    siteFile = editor.add(new LinkSetup.Request(
                                    command.value("name"),
                                    command.values("in"),
                                    command.values("out"),
                                    command.value("prefix"),
                                    command.value("server"),
                                    command.value("ca"),
                                    replaces))
                            .siteFile();
                case "join" -> editor.join(command.value("name"), command.value("text"), replaces);
                case "remove" -> editor.remove(command.value("name"));
                default -> throw new IllegalArgumentException("unknown command link " + command.verb());
            }
        } catch (IllegalArgumentException e) {
            return line(LinkCommand.ERROR + e.getMessage());
        }
        StringBuilder answer = new StringBuilder();
        editor.summary().forEach(sentence -> answer.append(line(sentence)));
        editor.warnings().forEach(warning -> answer.append(line(LinkCommand.WARNING + warning)));
        return answer + "\n" + siteFile;
    }

    private static String line(String text) {
        return text.replaceAll("\\p{Cntrl}", " ") + "\n";
    }
}
