package org.rmqtt.itest.guides;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.rmqtt.itest.fixture.BrokerProcess;

/** A page of {@code docs/guides}, with this machine's paths and addresses in place of its examples. */
record Guide(String text) {
    static final Path DIRECTORY = BrokerProcess.root().resolve("docs/guides");

    private static final Pattern BLOCK = Pattern.compile("(?ms)^ *```(\\w+)\\n(.*?)^ *```");
    private static final Pattern PLUGIN = Pattern.compile("`\"?(rmqtt-[\\w-]+)\"?`");

    record Block(String language, String text) {
        /** The commands of a shell block, or of a console block with the lines that each prints. */
        List<Command> commands() {
            List<Command> commands = new ArrayList<>();
            for (String line : text.replace("\\\n", "").lines().toList()) {
                if (language.equals("sh") || line.startsWith("$ ")) {
                    commands.add(new Command(line.replaceFirst("^\\$ ", ""), new ArrayList<>()));
                } else {
                    commands.get(commands.size() - 1).output().add(line);
                }
            }
            return commands;
        }
    }

    record Command(String line, List<String> output) {}

    static Guide read(String name, Map<String, String> replacements) throws IOException {
        String text = Files.readString(DIRECTORY.resolve(name + ".md"));
        for (Map.Entry<String, String> replacement : replacements.entrySet()) {
            text = text.replace(replacement.getKey(), replacement.getValue());
        }
        return new Guide(text);
    }

    List<Block> blocks() {
        return BLOCK.matcher(text)
                .results()
                .map(found ->
                        new Block(found.group(1), found.group(2).stripTrailing().stripIndent() + "\n"))
                .toList();
    }

    /** The plug-ins that the reader is told to list. */
    List<String> plugins() {
        return text.lines()
                .filter(line -> line.contains("`plugins.default_startups`") && !line.contains("Replace "))
                .flatMap(line -> PLUGIN.matcher(line).results())
                .map(found -> found.group(1))
                .toList();
    }
}
