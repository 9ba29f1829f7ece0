package org.rmqtt.itest;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonFactory;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.jar.JarFile;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Terminal;
import org.rmqtt.itest.fixture.Terminal.Step;

/**
 * Follows docs/guides/plugins.md in an empty directory, with an empty local Maven repository. The local repository of this build
 * stands in for Maven Central, so that the test needs no network and does not depend on the user's Maven settings. A
 * generated project uses the same versions of Maven's plug-ins as this build.
 */
@Tag("long")
class PluginGuideIT {
    private static final String GUIDE = "docs/guides/plugins.md";
    private static final String REFERENCE = "docs/reference/plugins.md";
    private static final String VERSION = System.getProperty("rmqtt.version");
    private static final Pattern EXAMPLE = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);
    private static final Pattern CLASS = Pattern.compile("^public (?:final )?class (\\w+)", Pattern.MULTILINE);

    @TempDir
    Path directory;

    @TempDir
    Path home;

    private final Map<String, String> ports = new HashMap<>();

    @Test
    void theCommandsWorkWithTheDistributionBehindAMirrorOfEverything() throws Exception {
        Path archive = BrokerProcess.jar().resolveSibling("rmqtt-" + VERSION + ".tar.gz");
        Files.createSymbolicLink(directory.resolve(archive.getFileName()), archive);
        for (String port : List.of("1883", "6060", "8080", "8443", "8883", "11883")) {
            ports.put(port, Integer.toString(BrokerProcess.freePort()));
        }
        // the page has this advice for an older Maven
        boolean isOldMaven = System.getProperty("rmqtt.maven.version").matches("3\\.[0-8]\\..*");

        try (Terminal terminal = terminal(isOldMaven ? "external:*" : "*")) {
            for (Step step : Terminal.steps(GUIDE)) {
                if (step.command().startsWith("rmqtt/bin/rmqttd --")) {
                    Path config = directory.resolve("rmqtt/config/rmqtt.toml");
                    Files.writeString(config, Terminal.localized(Files.readString(config), ports));
                    terminal.startServer(step);
                } else {
                    terminal.check(step);
                }
            }
            terminal.stopServer();
        }
    }

    @Test
    void everyExampleCompilesInAProjectFromTheSourceTree() throws Exception {
        try (Terminal terminal = terminal("central")) {
            assertThat(terminal.run("\"$RMQTTD\" new-plugin 'my project' --name payload-limit"))
                    .contains("Created the plug-in payload-limit");
            Path project = directory.resolve("my project");
            // as Maven 3.8, which ignores that file's option: the <repository> of the POM has to work
            Files.delete(project.resolve(".mvn/maven.config"));
            List<String> examples = writeExamples(project.resolve("src/main/java/com/example/payloadlimit"));

            assertThat(terminal.run("cd 'my project' && mvn package -DskipTests"))
                    .contains("BUILD SUCCESS")
                    .doesNotContain("has been deprecated", "deprecated API");

            try (JarFile bundle =
                    new JarFile(project.resolve("target/payload-limit.jar").toFile())) {
                assertThat(examples)
                        .isNotEmpty()
                        .allSatisfy(name -> assertThat(bundle.getEntry("com/example/payloadlimit/" + name + ".class"))
                                .as(name)
                                .isNotNull());
                assertThat(bundle.getManifest()
                                .getMainAttributes()
                                .getValue("Service-Component")
                                .split(","))
                        .hasSize(examples.size() + 1);
                assertThat(bundle.stream())
                        .anyMatch(entry -> entry.getName().matches("OSGI-INF/metatype/.*PayloadLimit.*"));
            }
            assertThat(home.resolve("repository/org/rmqtt/org.rmqtt.api/" + VERSION + "/_remote.repositories"))
                    .content()
                    .contains("rmqtt-sdk");
        }
    }

    @Test
    @Tag("soak")
    void aLibraryIsEmbeddedWithItsDependenciesAndAMissingOneFailsTheBuild() throws Exception {
        try (Terminal terminal = terminal("central")) {
            terminal.run("\"$RMQTTD\" new-plugin pool");
            Files.writeString(directory.resolve("pool/src/main/java/com/example/pool/Pool.java"), """
        package com.example.pool;

        @org.osgi.service.component.annotations.Component
        public class Pool {
            public Pool() {
                int size = new redis.clients.jedis.ConnectionPoolConfig().getMaxTotal();
                long providers = java.util.ServiceLoader.load(com.fasterxml.jackson.core.JsonFactory.class).stream().count();
                org.slf4j.LoggerFactory.getLogger(Pool.class).warn("Pool size: {}, providers: {}", size, providers);
            }
        }
        """);
            Path pom = directory.resolve("pool/pom.xml");
            String withJedis = Files.readString(pom)
                    .replace(
                            "<!-- Add your",
                            "<dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId><version>"
                                    + new JsonFactory().version() + "</version></dependency>"
                                    + "<dependency><groupId>redis.clients</groupId><artifactId>jedis</artifactId><version>"
                                    + System.getProperty("rmqtt.jedis.version") + "</version>SCOPE</dependency><!--");
            Files.writeString(pom, withJedis.replace("SCOPE", "<scope>provided</scope>"));
            assertThat(terminal.run("cd pool && mvn package -Dmaven.test.skip"))
                    .contains("BUILD FAILURE", "osgi.wiring.package=redis.clients.jedis");

            Files.writeString(pom, withJedis.replace("SCOPE", ""));
            assertThat(terminal.run("cd pool && mvn package -Dmaven.test.skip")).contains("BUILD SUCCESS");
            Files.writeString(
                    directory.resolve("rmqtt.toml"),
                    "listener.tcp.a.addr = '127.0.0.1:0'\nhttp.laddr = '127.0.0.1:0'\n");
            terminal.startServer(new Step(
                    "\"$RMQTTD\" --data-dir data --plugins-dir pool/target", List.of("...Pool size: 8, providers: 1")));
        }
    }

    /** Only {@code run/release} builds the Javadoc, and checks that it is there. */
    @ParameterizedTest
    @ValueSource(strings = {"org.rmqtt.api", "rmqtt-embedded", "rmqtt-embedded-plugins", "rmqtt-testkit", "rmqtt-bom"})
    void anArtifactHasWhatMavenCentralRequires(String artifact) {
        Path files = BrokerProcess.jar().resolveSibling("sdk/repository/org/rmqtt/" + artifact + "/" + VERSION);
        String name = artifact + "-" + VERSION;

        assertThat(files.resolve(name + ".pom"))
                .content()
                .contains("<name>RMQTT", "<description>", "<url>", "<licenses>", "<developers>", "<scm")
                .doesNotContain("<parent>", "${", "org.rmqtt.core", "netty");
        List<String> suffixes =
                artifact.equals("rmqtt-bom") ? List.of(".pom") : List.of(".pom", ".jar", "-sources.jar");
        for (String suffix : suffixes) {
            assertThat(List.of("", ".md5", ".sha1"))
                    .allSatisfy(checksum ->
                            assertThat(files.resolve(name + suffix + checksum)).isNotEmptyFile());
        }
    }

    private static List<String> writeExamples(Path sources) throws IOException {
        List<String> names = new ArrayList<>();
        String page = Files.readString(BrokerProcess.root().resolve(REFERENCE));
        for (MatchResult block : EXAMPLE.matcher(page).results().toList()) {
            String source = block.group(1);
            Matcher type = CLASS.matcher(source);
            assertThat(type.find() && source.startsWith("package com.example.payloadlimit;"))
                    .as("a complete file in the package com.example.payloadlimit:%n%s", source)
                    .isTrue();
            names.add(type.group(1));
            Files.writeString(sources.resolve(type.group(1) + ".java"), source);
        }
        assertThat(names).doesNotHaveDuplicates();
        return names;
    }

    /** A terminal whose {@code mvn} is the Maven of this build, with its own settings. */
    private Terminal terminal(String mirrorOf) throws IOException {
        String central =
                Path.of(System.getProperty("rmqtt.maven.repository")).toUri().toString();
        Files.writeString(home.resolve("settings.xml"), """
                <settings>
                  <localRepository>%s</localRepository>
                  <mirrors><mirror><id>test</id><mirrorOf>%s</mirrorOf><url>%s</url></mirror></mirrors>
                </settings>
                """.formatted(home.resolve("repository"), mirrorOf, central));
        Path mvn = Files.writeString(home.resolve("mvn"), """
                #!/bin/sh
                exec '%1$s/bin/mvn' --batch-mode --no-transfer-progress -s '%2$s' -gs '%2$s' "$@"
                """.formatted(
                        System.getProperty("rmqtt.maven.home"), home.resolve("settings.xml")));
        assertThat(mvn.toFile().setExecutable(true)).isTrue();
        return new Terminal(
                directory,
                ports,
                Map.of(
                        "PATH", home + File.pathSeparator + System.getenv("PATH"),
                        "RMQTTD", BrokerProcess.root().resolve("run/rmqttd").toString(),
                        "MAVEN_OPTS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC",
                        "MAVEN_ARGS", "",
                        "MAVEN_BASEDIR", "",
                        "MAVEN_SKIP_RC", "true"));
    }
}
