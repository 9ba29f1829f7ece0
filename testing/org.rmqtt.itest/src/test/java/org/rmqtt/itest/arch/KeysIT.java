package org.rmqtt.itest.arch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.tngtech.archunit.core.domain.JavaAnnotation;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.Location;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.config.DeclaredKey;
import org.rmqtt.api.config.KeyCatalog;
import org.rmqtt.api.config.Takes;
import org.rmqtt.api.config.ValueType;
import org.rmqtt.config.key.Catalog;
import org.rmqtt.config.key.PluginCatalog;
import org.rmqtt.config.key.Section;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.support.toml.TomlFile;
import org.rmqtt.test.support.SourceTree;

/**
 * A key has one source, the settings interface of its component: the loader checks files by the same rule, and the
 * configuration reference is generated from it.
 */
@Tag("long")
class KeysIT {
    private static final String METATYPE = "org.osgi.service.metatype.annotations.";
    private static final String TEMPLATE =
            "testing/org.rmqtt.itest/src/test/resources/configuration-reference.template";

    /** A clause of the header RMQTT-Keys, which also names the interfaces of plug-ins without Metatype. */
    private static final Pattern KEYS_CLAUSE = Pattern.compile("(rmqtt-[\\w-]+)=(org\\.rmqtt\\.[\\w.$]+)");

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
            BrokerProcess.jar().resolveSibling("export/rmqtt").toString(), null);

    private final List<String> differences = new ArrayList<>();

    private static Map<String, Class<?>> interfaces() {
        Path[] classes = SourceTree.modules().stream()
                .map(bundle -> bundle.resolve("target/classes"))
                .filter(folder -> Files.isDirectory(folder.resolve("org/rmqtt")))
                .filter(folder -> !folder.toString().contains("plugin.template"))
                .toArray(Path[]::new);
        return new ClassFileImporter()
                .withImportOption(KeysIT::mentionsMetatype).importPaths(classes).stream()
                        .filter(type -> type.isAnnotatedWith(METATYPE + "Designate"))
                        .collect(toMap(KeysIT::pid, KeysIT::settings, (a, b) -> a, TreeMap::new));
    }

    /** Much faster than importing the class. */
    private static boolean mentionsMetatype(Location classFile) {
        try {
            return Files.readString(Path.of(classFile.asURI()), StandardCharsets.ISO_8859_1)
                    .contains(METATYPE.replace('.', '/'));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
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
            return new Known("", PLUGINS.listener());
        }
        return PLUGINS.main().entrySet().stream()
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
                    .as("the keys of %s, by the header RMQTT-Keys", pid)
                    .isNotNull();
            List<DeclaredKey> declared = DeclaredKey.of(type);
            for (DeclaredKey key : declared) {
                DeclaredKey loaded = section.key(key.name());
                ValueType takes = loaded == null ? null : loaded.type();
                expect(pid, key.name(), "loader", key.type(), takes);
            }
            for (DeclaredKey key : section.keys()) {
                boolean isDeclared =
                        declared.stream().anyMatch(other -> other.name().equals(key.name()));
                expect(pid, key.name(), "declared", !key.acts() || isDeclared, true);
            }
        });
        assertThat(differences).isEmpty();
    }

    @Test
    void aNodeIdThatIsTooLargeIsRefused() {
        assertThatThrownBy(() -> PLUGINS.main().get("node").key("id").convert("4294967295"))
                .hasMessage("it must be an integer from 1 to 2147483647");
    }

    @Test
    void noListenerKeyHasADotBecauseListenerNamesMay() {
        assertThat(PLUGINS.listener().keys())
                .isNotEmpty()
                .noneMatch(key -> key.name().contains("."));
    }

    @Test
    void theOldNameOfAKeyIsTakenForIt() {
        assertThat(PLUGINS.of("rmqtt-web-hook").key("http_urls").name()).isEqualTo("urls");
    }

    @ParameterizedTest
    @CsvSource({
        "rmqtt-http-api, storage.redb.path",
        "rmqtt-http-api, storage.redis-cluster.urls",
        "rmqtt-cluster-raft, verify_addr",
        "rmqtt-cluster-raft, raft.grpc_reuseaddr",
        "rmqtt-cluster-raft, raft.grpc_reuseport",
        "rmqtt-cluster-raft, raft.max_uncommitted_size",
        "rmqtt-cluster-raft, raft.max_committed_size_per_ready",
        "rmqtt-retainer, storage.sled.cache_capacity",
        "rmqtt-bridge-origin, attr_key"
    })
    void keysForWhatIsNotThereAreKnownAndHaveNoEffect(String plugin, String key) {
        assertThat(PLUGINS.of(plugin).key(key).acts()).isFalse();
    }

    /** The Redis storage has the keys of rmqtt-session-storage, and the template is not shipped. */
    @Test
    void everyPlugInDeclaresItsKeys() throws IOException {
        StringBuilder manifests = new StringBuilder();
        for (Path bnd : SourceTree.modules().stream()
                .map(module -> module.resolve("bnd.bnd"))
                .filter(Files::exists)
                .toList()) {
            manifests.append(Files.readString(bnd)).append('\n');
        }
        List<String> declared = KEYS_CLAUSE
                .matcher(manifests)
                .results()
                .map(clause -> clause.group(1))
                .toList();
        assertThat(Pattern.compile("(?m)^RMQTT-Plugin: (.*)")
                        .matcher(manifests)
                        .results()
                        .flatMap(header -> Stream.of(header.group(1).strip().split(",\\s*")))
                        .filter(plugin -> !declared.contains(plugin)))
                .containsExactlyInAnyOrder("rmqtt-session-storage-redis", "rmqtt-plugin-template");
    }

    @Test
    void aPlugInWithoutAFormBringsItsKeysToo() {
        assertThat(PLUGINS.of("rmqtt-auto-subscription").key("subscribes.3.qos").type())
                .isEqualTo(new ValueType.Whole(0, 2));
    }

    @Test
    void theShippedBridgeExamplesNeedOnlyBeEnabled(@TempDir Path deployed) throws IOException {
        Files.copy(BrokerProcess.bundle("org.rmqtt.bridge.pulsar"), deployed.resolve("pulsar.jar"));
        PluginCatalog withPulsar = PluginCatalog.inFolder(
                BrokerProcess.jar().resolveSibling("export/rmqtt").toString(), deployed.toString());
        try (Stream<Path> all = Files.list(BrokerProcess.root().resolve("config/plugins"))) {
            assertThat(all.filter(file -> file.getFileName().toString().matches("rmqtt-(bridge-|republish).*")))
                    .isNotEmpty()
                    .allSatisfy(file -> {
                        String text = Files.readString(file)
                                .replace("enable = false", "enable = true")
                                .replaceAll("\\$\\{ENV:\\w+}", "secret")
                                .replaceAll("(?m)^#(?=\\w)", "");
                        Section keys =
                                withPulsar.of(file.getFileName().toString().replace(".toml", ""));
                        assertThat(keys.schema()
                                        .read(TomlFile.parse("f", text).values())
                                        .findings())
                                .isEmpty();
                    });
        }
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
                Object converted = isNone ? "" : key.type().convert(key.absent());
                // the words true and false are converted to a Boolean
                assertThat(key.type() instanceof ValueType.OneOf ? converted.toString() : converted)
                        .as("%s: %s", pid, key.name())
                        .isEqualTo(key.absent());
            });
        });
        assertThat(differences).isEmpty();
    }

    @Test
    void theReferenceIsGeneratedFromTheDeclaredKeys() throws IOException, ClassNotFoundException {
        ConfigurationReference reference = reference(template());
        Path expected = BrokerProcess.root().resolve("testing/org.rmqtt.itest/target/configuration-reference.md");
        Files.writeString(expected, reference.page());
        assertThat(reference.problems()).as("problems with %s", TEMPLATE).isEmpty();
        assertThat(BrokerProcess.root().resolve("docs/reference/configuration-reference.md"))
                .as("the reference is out of date: copy %s to docs/reference/", expected)
                .usingCharset(UTF_8)
                .hasSameTextualContentAs(expected, UTF_8);
    }

    @ParameterizedTest
    @CsvSource({
        "@keys shell, '', org.rmqtt.shell: the template has no @keys line",
        "@ laddr | description, @ laddr | RMQTT, http: laddr has no description",
        "@ laddr | default, @ ladr | default, http: unknown key or column",
        "@ storage.*, @ workers, rmqtt-http-api: the template names no key that matches"
    })
    void aGapInTheReferenceIsReported(String text, String replacement, String problem)
            throws IOException, ClassNotFoundException {
        assertThat(reference(template().replace(text, replacement)).problems())
                .anyMatch(reported -> reported.startsWith(problem));
    }

    private static String template() throws IOException {
        return Files.readString(BrokerProcess.root().resolve(TEMPLATE));
    }

    private static ConfigurationReference reference(String template) throws IOException, ClassNotFoundException {
        Map<String, Class<?>> all = new TreeMap<>(INTERFACES);
        for (Path bnd : SourceTree.modules().stream()
                .map(module -> module.resolve("bnd.bnd"))
                .filter(Files::exists)
                .toList()) {
            Matcher clause = KEYS_CLAUSE.matcher(Files.readString(bnd));
            while (clause.find()) {
                all.put(KeyCatalog.pid(clause.group(1)), Class.forName(clause.group(2)));
            }
        }
        // BridgeKeysIT compares the keys of bridges with their tables in docs/reference/bridges.md
        all.keySet().removeIf(pid -> pid.matches("org\\.rmqtt\\.(bridge\\.(in|e)gress\\..*|republish|link)"));
        return new ConfigurationReference(template.lines().toList(), all, PLUGINS);
    }
}
