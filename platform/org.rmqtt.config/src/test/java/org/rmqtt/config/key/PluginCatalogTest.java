package org.rmqtt.config.key;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.config.MoreKeys;
import org.rmqtt.api.config.ValueType;
import org.rmqtt.config.load.Loaded;
import org.rmqtt.config.load.Loader;
import org.rmqtt.config.load.Overrides;
import org.rmqtt.config.load.Problem;
import org.rmqtt.config.load.Sources;
import org.rmqtt.support.toml.TomlFile;

class PluginCatalogTest {
    private static final String JAR = "org.rmqtt.some-1.jar";

    /** Compiled by the test, so that it is in the jar alone and not on the class path. */
    private static final String SOURCE = """
            import org.rmqtt.api.config.*;

            @MoreKeys(
                    keys = @MoreKeys.Key(name = "laddr", takes = @Takes(Takes.Form.ADDRESS)),
                    families = @MoreKeys.Key(name = "claims[.].+", type = String[].class, takes = @Takes(Takes.Form.CHOICES)),
                    withoutEffect = @MoreKeys.NoEffect(names = "pool", families = "sled[.].+", why = "there is none"),
                    aliases = @MoreKeys.Alias(name = "workers", of = "queue.max_workers"))
            @interface MineConfig {
                @Takes(from = "1", to = "64")
                int queue_max__workers() default 3;
            }

            @MoreKeys(
                    checks = FenceCheck.class,
                    ruleLists = @MoreKeys.RuleList(name = "rules", builtIn = "['open']", risk = "are open"),
                    prefix = "zones.#.",
                    keys = {
                        @MoreKeys.Key(name = "name", required = true, takes = @Takes(pattern = "[a-z]+", expected = "a word")),
                        @MoreKeys.Key(name = "radius", type = int.class, absent = "5")
                    })
            @interface Fence {}

            class FenceCheck implements SettingsCheck {
                public java.util.List<Finding> check(Table settings) {
                    for (Table zone : settings.tables("zones")) {
                        if (zone.text("name").equals("crash")) {
                            throw new NoClassDefFoundError("Library");
                        } else if (zone.text("name").length() > zone.number("radius")) {
                            throw zone.invalid("radius", "the name does not fit");
                        }
                    }
                    int index = settings.texts("rules").indexOf("[]");
                    return index < 0 ? java.util.List.of() : java.util.List.of(Finding.invalid("rules." + index, "empty rule"));
                }
            }

            @MoreKeys(include = MineConfig.class, expandsVariables = true)
            @interface Expanding {}
            """;

    @TempDir
    static Path classes;

    @TempDir
    Path folder;

    /** Further headers of the jar that a test writes, and the service of its component. */
    private final Map<String, String> headers = new HashMap<>();

    private String service = "java.lang.Runnable";

    @BeforeAll
    static void compile() throws IOException {
        Path source = Files.writeString(classes.resolve("MineConfig.java"), SOURCE);
        int status = ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, "-proc:none", "-cp", System.getProperty("java.class.path"), source.toString());
        assertThat(status).isZero();
    }

    private void write(String name, String plugin, String header) throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().putValue("RMQTT-Plugin", plugin);
        manifest.getMainAttributes().putValue(MoreKeys.HEADER, header);
        headers.forEach(manifest.getMainAttributes()::putValue);
        try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(folder.resolve(name)), manifest)) {
            jar.putNextEntry(new JarEntry("OSGI-INF/component.xml"));
            jar.write(("<provide interface=\"" + service + "\"/>").getBytes(StandardCharsets.UTF_8));
            for (String type : List.of("MineConfig", "Fence", "FenceCheck", "Expanding")) {
                jar.putNextEntry(new JarEntry(type + ".class"));
                Files.copy(classes.resolve(type + ".class"), jar);
            }
        }
    }

    private PluginCatalog bundle(String header) throws IOException {
        write(JAR, "rmqtt-mine", header);
        TestCatalog.copyTo(folder);
        return PluginCatalog.inFolder(folder.toString(), null);
    }

    /** Loads the file of acme-fence, whose jar is in the plug-in directory. */
    private Loaded loadDeployed(String header, String... lines) throws IOException {
        write("fence.jar", "acme-fence", header);
        TomlFile main = TomlFile.parse("rmqtt.toml", "listener.tcp.a.addr = '127.0.0.1:1'");
        Map<String, List<TomlFile>> files =
                Map.of("acme-fence", List.of(TomlFile.parse("f", String.join("\n", lines))));
        return Loader.load(
                new Sources(List.of(main), files, Map.of(), Map.of(), Overrides.NONE),
                TestCatalog.with(folder.toString()));
    }

    private Loaded load(Map<String, String> environment, String... lines) throws IOException {
        TomlFile main = TomlFile.parse("rmqtt.toml", "listener.tcp.a.addr = '127.0.0.1:1'");
        TomlFile mine = TomlFile.parse("rmqtt-mine.toml", String.join("\n", lines));
        return Loader.load(
                new Sources(List.of(main), Map.of("rmqtt-mine", List.of(mine)), environment, Map.of(), Overrides.NONE),
                bundle("rmqtt-other=MineConfig, rmqtt-mine=MineConfig"));
    }

    @Test
    void theFileOfAPlugInIsCheckedByWhatItsJarDeclares() throws IOException {
        Loaded loaded =
                load(Map.of(), "queue.max_workers = 65", "pool = 1", "sled.path = 'x'", "ladr = 'a:1'", "laddr = 'a'");

        assertThat(loaded.isUsable()).isFalse();
        assertThat(loaded.problems())
                .extracting(Problem::text)
                .containsExactly(
                        "rmqtt-mine.toml:1: queue.max_workers = 65: it must be an integer from 1 to 64",
                        "rmqtt-mine.toml:2: pool has no effect: there is none",
                        "rmqtt-mine.toml:3: sled.path has no effect: there is none",
                        "rmqtt-mine.toml:4: unknown key ladr; did you mean laddr?",
                        "rmqtt-mine.toml:5: laddr = a: it must be " + new ValueType.Address().allowed());
    }

    @ParameterizedTest
    @CsvSource({
        "MineConfig, security, java.lang.Runnable, true",
        "Expanding, security, java.lang.Runnable, true",
        "MineConfig, securty, java.lang.Runnable, true",
        "MineConfig, '', org.rmqtt.api.security.Authorizer, true",
        "MineConfig, '', org.rmqtt.api.login.IdentityProvider, true",
        "MineConfig, '', org.rmqtt.api.event.BrokerListener, false",
        "Expanding, other, java.lang.Runnable, false"
    })
    void anUnknownKeyRejectsOnlyTheFileOfASecurityPlugin(String type, String kind, String provided, boolean isRejected)
            throws IOException {
        headers.putAll(Map.of("RMQTT-Kind", kind, "Service-Component", "OSGI-INF/*.xml"));
        service = provided;

        Loaded loaded = loadDeployed("acme-fence=" + type, "workers = 1", "color = 'red'");

        assertThat(loaded.isUsable()).isNotEqualTo(isRejected);
        assertThat(loaded.problems())
                .map(Problem::text)
                .singleElement()
                .asString()
                .startsWith("f:2: ")
                .contains("color");
    }

    @Test
    void valuesGetTheirTypesAndTheNamesOfTheirKeys() throws IOException {
        Loaded loaded = load(Map.of(), "workers = '1e1'", "claims.name = 'two words'");

        assertThat(loaded.properties().get("org.rmqtt.mine"))
                .containsOnly(Map.entry("queue.max_workers", 10), Map.entry("claims.name", new String[] {"two words"}));
    }

    @Test
    void aVariableFindsTheKeyOfAPlugInThatHasNoFile() throws IOException {
        Loaded loaded = load(Map.of("RMQTT_PLUGIN_RMQTT_OTHER_QUEUE_MAX_WORKERS", "7"));

        assertThat(loaded.properties().get("org.rmqtt.other")).containsEntry("queue.max_workers", 7);
    }

    @Test
    void aJarInsideTheExecutableOneIsReadAlike() throws IOException {
        bundle("rmqtt-mine=MineConfig");
        try (URLClassLoader outer = new URLClassLoader(new URL[] {folder.toUri().toURL()})) {
            PluginCatalog catalog = PluginCatalog.inResources(outer, List.of(JAR), null);

            assertThat(catalog.of("rmqtt-mine").key("workers").type()).isEqualTo(new ValueType.Whole(1, 64));
            assertThat(catalog.of("rmqtt-strange")).isNull();
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "[[zones]];name = 'A'|f:2: zones.0.name = A: it must be a word",
                "[[zones]];radius = 1|f:2: zones.0 requires name",
                "[[zones]];name = 'yard';radius = 1|f:3: zones.0.radius = 1: the name does not fit",
                "[[zones]];name = 'harbour'|f:2: zones.0.radius = 5: the name does not fit",
                "[[zones]];name = 'crash'|f:2: the check FenceCheck failed: java.lang.NoClassDefFoundError: Library",
                "zones = ['a']|f:1: zones must be a list of at most 10000 tables",
                "rules = [;['a'],;[]]|f:3: empty rule",
                "rules = 1|f:1: rules must be a list",
                "# nothing|f: the file is empty. Write rules = [...], or delete it to use the built-in rules, which are open"
            })
    void theFileOfADeployedPlugInIsCheckedByItsOwnCode(String lines, String problem) throws IOException {
        Loaded loaded = loadDeployed("acme-fence=Fence", lines.split(";"));

        assertThat(loaded.isUsable()).isFalse();
        assertThat(loaded.problems()).extracting(Problem::text).contains(problem);
    }

    @Test
    void aTypoInATableGetsASuggestion() throws IOException {
        assertThat(loadDeployed("acme-fence=Fence", "zones = [{ name = 'a', raduis = 1 }]")
                        .problems())
                .extracting(Problem::text)
                .containsExactly("f:1: unknown key zones.0.raduis; did you mean zones.0.radius?");
    }

    @Test
    void builtInRulesApplyUnlessTheyWouldReplaceWrittenOnes() throws IOException {
        Loaded written = loadDeployed("acme-fence=Fence", "rules = [['closed']]");
        Loaded builtIn = loadDeployed("acme-fence=Fence", "zones = []");

        assertThat(builtIn.properties().get("org.acme.fence")).containsEntry("rules", new String[] {"['open']"});
        assertThat(builtIn.lostRules(written))
                .contains(
                        "the rules of acme-fence.toml were removed, and the built-in rules are open. Set rules = [...]");
        assertThat(builtIn.lostRules(builtIn)).isEmpty();
        assertThat(written.lostRules(builtIn)).isEmpty();
    }

    @Test
    void aValueWithVariablesIsCheckedExpandedAndPassedOnAsWritten() throws IOException {
        Loaded loaded = loadDeployed(
                "acme-fence=Expanding",
                "queue.max_workers = '${env:NO SUCH}7'",
                "laddr = '${env:NO SUCH}a'",
                "ladr = 1");

        assertThat(loaded.properties().get("org.acme.fence")).containsEntry("queue.max_workers", "${env:NO SUCH}7");
        assertThat(loaded.problems())
                .extracting(Problem::text)
                .containsExactly(
                        "f:1: queue.max_workers: the environment variable NO SUCH is not set, and expands to an empty string",
                        "f:2: laddr = ${env:NO SUCH}a: it must be " + new ValueType.Address().allowed(),
                        "f:2: laddr: the environment variable NO SUCH is not set, and expands to an empty string",
                        "f:3: ladr is not a known key; did you mean laddr?");
    }

    @ParameterizedTest
    @ValueSource(strings = {"acme-fence=Gone", "acme-fence", "acme-fence=Fence;typo"})
    void aBrokenDeclarationInThePlugInDirectoryIsOnlyAWarning(String header) throws IOException {
        Loaded loaded = loadDeployed(header, "a = 1");

        assertThat(loaded.isUsable()).isTrue();
        assertThat(loaded.properties().get("org.acme.fence")).containsKey("a");
        assertThat(loaded.problems())
                .extracting(Problem::text)
                .anyMatch(text -> text.contains("failed to read the keys declared in fence.jar"));
    }

    @Test
    void declarationsFollowTheJarsOfThePlugInDirectory() throws IOException {
        PluginCatalog catalog = PluginCatalog.inFolder(null, folder.toString());
        Files.writeString(folder.resolve("other.jar"), "no jar");
        assertThat(catalog.refresh()).isFalse();

        write("fence.jar", "acme-fence", "acme-fence=Fence;configuration=listed");
        assertThat(catalog.refresh()).isTrue();
        assertThat(catalog.refresh()).isFalse();
        assertThat(catalog.pluginOf("org.acme.fence")).contains("acme-fence");
        assertThat(catalog.configured(List.of("acme-fence"))).containsExactly("acme-fence");
        assertThat(catalog.configured(List.of())).isEmpty();

        write("fence.jar", "acme-fence", "acme-fence=MineConfig");
        assertThat(catalog.refresh()).isTrue();
        assertThat(catalog.of("acme-fence").key("laddr")).isNotNull();

        Files.delete(folder.resolve("fence.jar"));
        assertThat(catalog.refresh()).isTrue();
        assertThat(catalog.pluginOf("org.acme.fence")).isEmpty();
    }

    @Test
    void aHeaderThatNamesNoInterfaceOfItsJarIsToldWithTheJar() throws IOException {
        PluginCatalog catalog = bundle("rmqtt-mine=Gone");

        assertThatIllegalArgumentException()
                .isThrownBy(() -> catalog.of("rmqtt-mine"))
                .withMessageContainingAll(JAR, "Gone");
    }
}
