package org.rmqtt.itest.guides;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Edits configuration files as the manual's index tells the reader to. */
record ConfigDirectory(Path path) {
    private static final Pattern FILE_NAME = Pattern.compile("# (rmqtt\\.toml|plugins/[\\w-]+\\.toml)\\n");
    private static final Pattern KEY = Pattern.compile("(?m)^([\\w.-]+) = ");
    private static final Pattern TABLE = Pattern.compile("(?m)^\\[");

    Path mainFile() {
        return path.resolve("rmqtt.toml");
    }

    /** Replaces the top-level keys of a block, and appends its tables. */
    void merge(String block) throws IOException {
        Matcher name = FILE_NAME.matcher(block);
        assertThat(name.lookingAt())
                .as("the first line names the file:%n%s", block)
                .isTrue();
        Path file = path.resolve(name.group(1));
        String before = Files.exists(file) ? Files.readString(file) : "";
        String keys = block.substring(0, firstTable(block));
        String otherKeys = before.substring(0, firstTable(before));
        for (String key :
                KEY.matcher(keys).results().map(found -> found.group(1)).toList()) {
            otherKeys = otherKeys.replaceFirst("(?m)^" + Pattern.quote(key) + " = .*\\n(?:[ \\]].*\\n)*", "");
        }
        write(file, otherKeys + keys + before.substring(firstTable(before)) + block.substring(keys.length()));
    }

    void addPlugin(String name) throws IOException {
        String text = Files.readString(mainFile());
        if (!text.contains('"' + name + '"')) {
            write(mainFile(), text.replace("default_startups = [", "default_startups = [\"" + name + "\", "));
        }
    }

    /** The plug-ins that have a file. */
    List<String> configuredPlugins() throws IOException {
        try (Stream<Path> files = Files.list(path.resolve("plugins"))) {
            return files.map(file -> file.getFileName().toString().replace(".toml", ""))
                    .toList();
        }
    }

    private static int firstTable(String toml) {
        Matcher table = TABLE.matcher(toml);
        return table.find() ? table.start() : toml.length();
    }

    private void write(Path file, String text) throws IOException {
        Files.move(Files.writeString(path.resolve("edit.tmp"), text), file, StandardCopyOption.ATOMIC_MOVE);
    }
}
