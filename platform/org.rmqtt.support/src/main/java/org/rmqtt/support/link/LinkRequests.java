package org.rmqtt.support.link;

import java.io.IOException;

/** Executes the requests of {@code rmqttd link} and of the HTTP API on a configuration. Callers take turns. */
public final class LinkRequests {
    private LinkRequests() {}

    /** As {@link LinkSetup#add}. */
    public static LinkSetup.Granted add(LinkStore store, LinkSetup.Request request) throws IOException {
        return new LinkEditor(store).add(request);
    }

    /** Gives the answer that {@link LinkCommand} describes. */
    public static String execute(LinkStore store, LinkCommand command) throws IOException {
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
                                    command.value("tenant"),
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
