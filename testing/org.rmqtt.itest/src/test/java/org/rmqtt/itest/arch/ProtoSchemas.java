package org.rmqtt.itest.arch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.rmqtt.state.DataFormat;

/** The Protobuf files of the product, reduced to their fields. */
final class ProtoSchemas {
    private static final Pattern MESSAGE = Pattern.compile("(?ms)^(?:message|enum) (\\w+) \\{(.*?)^}");
    private static final Pattern FIELD = Pattern.compile("(?m)^ *((?:[\\w<>,]+ )*(\\w+) = \\d+)");

    /** By path, with forward slashes. */
    private final Map<String, String> files = new TreeMap<>();

    ProtoSchemas() throws IOException {
        for (Path main : FormatClasses.inProductModules("src/main")) {
            for (Path file : FormatClasses.find(main, ".proto")) {
                files.put(file.toString().replace('\\', '/'), Files.readString(file));
            }
        }
    }

    void edit(String name, String before, String after) {
        assertThat(files.get(path(name))).contains(before);
        files.compute(path(name), (path, text) -> text.replace(before, after));
    }

    private static Stream<String> allDefinitions() {
        return Stream.of(DataFormat.values()).flatMap(format -> format.definitions().stream());
    }

    private static boolean isFile(String definition) {
        return definition.endsWith(".proto");
    }

    /** The one file whose path ends with a name. */
    private String path(String name) {
        List<String> found = files.keySet().stream()
                .filter(path -> path.endsWith("/" + name))
                .toList();
        assertThat(found).as("the files named " + name).hasSize(1);
        return found.get(0);
    }

    Set<String> unlistedFiles() {
        Set<String> unlisted = new TreeSet<>(files.keySet());
        allDefinitions().filter(ProtoSchemas::isFile).map(this::path).forEach(unlisted::remove);
        return unlisted;
    }

    String fingerprint(DataFormat format) {
        CRC32 sum = new CRC32();
        for (String definition : format.definitions()) {
            parts(definition).forEach(part -> sum.update((part + "\n").getBytes(UTF_8)));
        }
        return format.definitions().isEmpty() ? "" : "%08x".formatted(sum.getValue());
    }

    private List<String> parts(String definition) {
        if (isFile(definition)) {
            Map<String, String> fields = fields(files.get(path(definition)));
            allDefinitions().forEach(fields::remove);
            return fields.entrySet().stream().map(Object::toString).toList();
        }
        List<String> found = files.values().stream()
                .map(text -> fields(text).get(definition))
                .filter(Objects::nonNull)
                .toList();
        assertThat(found).as("the fields named " + definition).hasSize(1);
        return found;
    }

    private static Map<String, String> fields(String proto) {
        Map<String, String> fields = new TreeMap<>();
        for (Matcher message = MESSAGE.matcher(proto); message.find(); ) {
            for (Matcher field = FIELD.matcher(message.group(2)); field.find(); ) {
                fields.put(message.group(1) + "." + field.group(2), field.group(1));
            }
        }
        return fields;
    }
}
