package org.rmqtt.itest.arch;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAnnotation;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.config.DeclaredKey;
import org.rmqtt.api.config.KeyCatalog;
import org.rmqtt.api.config.Takes;
import org.rmqtt.api.config.ValueType;
import org.rmqtt.config.key.Catalog;
import org.rmqtt.config.key.Key;
import org.rmqtt.config.key.PluginCatalog;
import org.rmqtt.config.key.Section;
import org.rmqtt.itest.fixture.BrokerProcess;

/**
 * A key has one source, the settings interface of its component: the loader checks files by the same rule, and the manual
 * has a row with the same default, range and effect of a change.
 */
class KeysIT {
    private static final String METATYPE = "org.osgi.service.metatype.annotations.";

    /** What the loader itself sets or reads. */
    private static final Set<String> OF_THE_LOADER = Set.of(
            "org.rmqtt.transport.listener kind",
            "org.rmqtt.transport.listener name",
            "org.rmqtt.log node",
            "org.rmqtt.http.api http_laddr");

    /** The settings interfaces of all components that have a form in the console, by PID. */
    private static final Map<String, Class<?>> INTERFACES = interfaces();

    /** The keys that the bundles of the executable jar bring. */
    private static final PluginCatalog PLUGINS = PluginCatalog.inFolder(
            BrokerProcess.jar().resolveSibling("export/rmqtt").toString());

    private final List<String> differences = new ArrayList<>();

    private static Map<String, Class<?>> interfaces() {
        try (Stream<Path> bundles = Files.list(BrokerProcess.root())) {
            Path[] classes = bundles.map(bundle -> bundle.resolve("target/classes"))
                    .filter(folder -> Files.isDirectory(folder.resolve("org/rmqtt")))
                    .filter(folder -> !folder.toString().contains("plugin.template"))
                    .toArray(Path[]::new);
            return new ClassFileImporter()
                    .importPaths(classes).stream()
                            .filter(type -> type.isAnnotatedWith(METATYPE + "Designate"))
                            .collect(toMap(KeysIT::pid, KeysIT::settings, (a, b) -> a, TreeMap::new));
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    private static String pid(JavaClass component) {
        JavaAnnotation<?> annotation =
                component.getAnnotationOfType("org.osgi.service.component.annotations.Component");
        return annotation.get("name").orElseThrow().toString();
    }

    private static Class<?> settings(JavaClass component) {
        JavaClass type = (JavaClass)
                component.getAnnotationOfType(METATYPE + "Designate").get("ocd").orElseThrow();
        try {
            return Class.forName(type.getName());
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(e);
        }
    }

    /** The keys of a PID as the loader knows them, with what stands before their names in the file. */
    private record Known(String prefix, Section section) {}

    private static Known known(String pid) {
        if (pid.equals(Catalog.LISTENER_PID)) {
            return new Known("", Catalog.listener());
        }
        return Catalog.main().entrySet().stream()
                .filter(entry -> entry.getValue().pid().equals(pid))
                .map(entry -> new Known(entry.getKey() + ".", entry.getValue()))
                .findFirst()
                .orElseGet(() ->
                        new Known("", PLUGINS.of(pid.substring("org.".length()).replace('.', '-'))));
    }

    @Test
    void theLoaderChecksEachKeyAsItsComponentDoes() {
        assertThat(INTERFACES).hasSizeGreaterThan(10);
        INTERFACES.forEach((pid, type) -> {
            Section section = known(pid).section();
            assertThat(section)
                    .as("the keys of %s, in Catalog or by the header RMQTT-Keys", pid)
                    .isNotNull();
            List<DeclaredKey> declared = DeclaredKey.of(type);
            for (DeclaredKey key : declared) {
                Key loaded = section.key(key.name());
                ValueType takes = loaded == null ? null : loaded.type();
                expect(pid, key.name(), "Catalog", key.type(), takes);
            }
            for (Key key : section.keys()) {
                boolean isDeclared =
                        declared.stream().anyMatch(other -> other.name().equals(key.name()));
                expect(pid, key.name(), "declared", !key.acts() || isDeclared, true);
            }
        });
        assertThat(differences).isEmpty();
    }

    @Test
    void theOldNameOfAKeyIsTakenForIt() {
        assertThat(PLUGINS.of("rmqtt-web-hook").key("http_urls").name()).isEqualTo("urls");
    }

    @ParameterizedTest
    @CsvSource({
        "rmqtt-http-api, storage.redb.path",
        "rmqtt-http-api, storage.redis-cluster.urls",
        "rmqtt-retainer, storage.sled.cache_capacity",
        "rmqtt-bridge-origin, attr_key"
    })
    void keysForWhatIsNotThereAreKnownAndHaveNoEffect(String plugin, String key) {
        assertThat(PLUGINS.of(plugin).key(key).acts()).isFalse();
    }

    @Test
    void aPlugInWithoutAFormBringsItsKeysToo() {
        assertThat(PLUGINS.of("rmqtt-auto-subscription").key("subscribes.3.qos").type())
                .isEqualTo(new ValueType.Whole(0, 2));
    }

    private void expect(String pid, String key, String where, Object expected, Object actual) {
        if (!expected.equals(actual) && !OF_THE_LOADER.contains(pid + " " + key)) {
            differences.add(pid + ": " + key + ": " + where + ": " + expected + " is not " + actual);
        }
    }

    @Test
    void eachDefaultIsAllowedAndEachNumberHasARange() {
        INTERFACES.forEach((pid, type) -> {
            Arrays.stream(type.getDeclaredMethods())
                    .filter(method -> method.getReturnType() == int.class || method.getReturnType() == double.class)
                    .filter(method -> !method.isAnnotationPresent(Takes.class))
                    .forEach(method -> expect(pid, method.getName(), "@Takes", "there", "missing"));
            DeclaredKey.of(type).forEach(key -> {
                boolean isNone = key.absent().equals("");
                assertThat(isNone ? "" : key.type().convert(key.absent()))
                        .as("%s: %s", pid, key.name())
                        .isEqualTo(key.absent());
            });
        });
        assertThat(differences).isEmpty();
    }

    @Test
    void theManualHasARowForEachKey() throws IOException {
        Map<String, List<String[]>> manual = rows();
        INTERFACES.forEach((pid, type) -> {
            List<String[]> rows = manual.getOrDefault(pid, List.of());
            String prefix = known(pid).prefix();
            for (DeclaredKey key : DeclaredKey.of(type)) {
                String name = "`" + prefix + key.name() + "`";
                String[] row = rows.stream()
                        .filter(cells -> cells[1].contains(name))
                        .findFirst()
                        .orElse(null);
                if (row == null) {
                    expect(pid, key.name(), "docs/configuration.md", "a row", "none");
                } else {
                    compare(pid, key, row);
                }
            }
        });
        assertThat(differences).isEmpty();
    }

    private void compare(String pid, DeclaredKey key, String[] row) {
        String absent = key.absent() instanceof String[] ? "" : key.absent().toString();
        expect(pid, key.name(), "default in '" + row[2] + "'", row[2].contains(absent), true);
        for (String bound : bounds(key.type())) {
            expect(pid, key.name(), bound + " in '" + row[3] + "'", row[3].contains(bound), true);
        }
        expect(pid, key.name(), key.change() + " in '" + row[5] + "'", row[5].startsWith(key.change()), true);
    }

    private static List<String> bounds(ValueType type) {
        if (type instanceof ValueType.Whole whole) {
            return List.of(whole.min() + " to", whole.max() + "");
        } else if (type instanceof ValueType.Limit limit) {
            return List.of(limit.min() + " or more");
        } else if (type instanceof ValueType.Duration duration) {
            return List.of(duration.min() + " to", duration.max());
        } else if (type instanceof ValueType.Size size) {
            return List.of(size.min() + " to", size.max(), size.orZero() ? "0:" : "");
        } else if (type instanceof ValueType.OneOf words) {
            return words.words();
        }
        return List.of();
    }

    /** The rows of the tables behind each heading with a PID, in cells; digits are not grouped. */
    private static Map<String, List<String[]>> rows() throws IOException {
        Map<String, List<String[]>> rows = new TreeMap<>();
        List<String[]> current = new ArrayList<>();
        for (String line : Files.readAllLines(BrokerProcess.root().resolve("docs/configuration.md"))) {
            if (line.startsWith("#")) {
                current = new ArrayList<>();
                int pid = line.indexOf("PID `");
                if (pid > 0) {
                    rows.put(line.substring(pid + 5, line.indexOf('`', pid + 5)), current);
                }
            } else if (line.startsWith("| `")) {
                String[] cells = line.replaceAll("(?<=\\d),(?=\\d{3})", "").split("\\|", -1);
                current.add(Arrays.stream(cells).map(String::strip).toArray(String[]::new));
            }
        }
        assertThat(rows).containsKey(KeyCatalog.pid("rmqtt-retainer"));
        return rows;
    }
}
