package org.rmqtt.itest.arch;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.rmqtt.api.config.DeclaredKey;
import org.rmqtt.api.config.KeySchema;
import org.rmqtt.test.support.SourceTree;

/** The keys of a release, each after the name of its file, with their allowed values. */
final class ReleaseKeys {
    private static final Pattern SECTION = Pattern.compile("#+ (\\S+\\.toml).*");
    private static final Pattern KEY = Pattern.compile("`([^`]+)`");
    private static final Pattern BRIDGE =
            Pattern.compile("(rmqtt-(?:bridge-(?:in|e)gress-\\w+|republish|link))=(org\\.rmqtt\\.[\\w.$]+)");

    private ReleaseKeys() {}

    /** Prints {@code cnf/baseline/keys.txt} for this build; RELEASING.md has the command. */
    public static void main(String[] arguments) throws Exception {
        current().forEach((key, allowed) -> System.out.println(allowed.isEmpty() ? key : key + " = " + allowed));
    }

    /** Reads lines of the form {@code FILE KEY} or {@code FILE KEY = TEXT}. */
    static Map<String, String> read(Path file) throws IOException {
        Map<String, String> keys = new TreeMap<>();
        Files.readAllLines(file).stream()
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.split(" = ", 2))
                .forEach(parts -> keys.put(parts[0], parts.length > 1 ? parts[1] : ""));
        return keys;
    }

    static Map<String, String> current() throws IOException, ClassNotFoundException {
        Map<String, String> keys = documented();
        // the reference does not list the keys of bridges
        for (Path module : SourceTree.modules()) {
            Path bnd = module.resolve("bnd.bnd");
            for (Matcher bridge = BRIDGE.matcher(Files.exists(bnd) ? Files.readString(bnd) : ""); bridge.find(); ) {
                for (DeclaredKey key :
                        KeySchema.of(Class.forName(bridge.group(2))).declared()) {
                    keys.put(
                            bridge.group(1) + ".toml " + key.name().replace("#", "<n>"),
                            key.acts() ? key.type().toString() : "");
                }
            }
        }
        return keys;
    }

    private static Map<String, String> documented() throws IOException {
        Map<String, String> keys = new TreeMap<>();
        String file = "";
        for (String line : Files.readAllLines(SourceTree.root().resolve("docs/reference/configuration-reference.md"))) {
            Matcher section = SECTION.matcher(line);
            file = section.matches() ? section.group(1) : file;
            if (line.startsWith("| `")) {
                String[] cells = line.split("(?<!\\\\)\\|", -1);
                for (Matcher key = KEY.matcher(cells[1]); key.find(); ) {
                    keys.put(file + " " + key.group(1), cells[3].strip());
                }
            }
        }
        return keys;
    }
}
