package org.rmqtt.itest.plugins;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.TestBundle;

/** A deployed jar that does not run is explained in one log line and in the list of plug-ins. */
@Tag("long")
class PluginDiagnosisIT {
    @TempDir
    static Path directory;

    private static BrokerProcess broker;
    private static Api api;

    /** A component that does nothing. */
    public static final class Idle {}

    /** A component that rejects its settings. */
    public static final class Failing {
        /** Fails. */
        public Failing() {
            throw new IllegalStateException("no server");
        }
    }

    /** A component that uses a package which its bundle does not import. */
    public static final class Unimported {
        final Object json = new JsonObject();
    }

    @BeforeAll
    static void start() throws IOException {
        Path plugins = Files.createDirectory(directory.resolve("plugins"));
        broker = BrokerProcess.in(directory)
                .plugin("rmqtt-http-api", "")
                .arguments("--plugins-dir", plugins.toString())
                .start();
        api = new Api(broker);
        deploy("package", plugin("package").header("Import-Package", "com.absent, com.spare;resolution:=optional"));
        deploy("version", plugin("version").header("Import-Package", "org.rmqtt.api.plugin;version=\"[9,10)\""));
        deploy(
                "java",
                plugin("java").header("Require-Capability", "osgi.ee;filter:=\"(&(osgi.ee=JavaSE)(version=99))\""));
        deploy("indirect", plugin("indirect").header("Import-Package", "com.library"));
        deploy(
                "library",
                TestBundle.library("com.library", "1")
                        .header("Export-Package", "com.library")
                        .header("Require-Bundle", "com.base;bundle-version=2"));
        deploy(
                "service",
                plugin("service")
                        .component(
                                Idle.class,
                                "",
                                "<reference name='task' interface='java.lang.Runnable' target='(a=b)'/>"));
        deploy("file", withKeys("file").component(Idle.class, "configuration-policy='require'", ""));
        deploy("key", withKeys("key").component(Failing.class, "", ""));
        deploy("class", plugin("class").component(Unimported.class, "", ""));
        deploy("activator", plugin("activator").header("Bundle-Activator", "com.absent.Activator"));
        deploy("plain", new TestBundle());
        deploy("late", plugin("late").header("Import-Package", "com.late"));
    }

    @AfterAll
    static void stop() {
        Optional.ofNullable(broker).ifPresent(BrokerProcess::close);
    }

    private static TestBundle plugin(String name) {
        return TestBundle.plugin("rmqtt-" + name, "1.0.0");
    }

    private static TestBundle withKeys(String name) {
        return plugin(name).entry("OSGI-INF/metatype/keys.xml", """
                        <metatype:MetaData xmlns:metatype="http://www.osgi.org/xmlns/metatype/v1.2.0">
                          <OCD id="keys" name="Keys"><AD id="url" type="String"/><AD id="port" type="Integer" default="1"/></OCD>
                          <Designate pid="org.rmqtt.%s"><Object ocdref="keys"/></Designate>
                        </metatype:MetaData>""".formatted(name));
    }

    private static void deploy(String name, TestBundle bundle) throws IOException {
        Files.move(
                Files.write(directory.resolve("fresh"), bundle.bytes()), directory.resolve("plugins/" + name + ".jar"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            rmqtt-package   | missing package com.absent
            rmqtt-version   | missing package org.rmqtt.api.plugin \\[9.0.0,10.0.0\\) \\(installed: 1[.\\d]+\\)
            rmqtt-java      | requires Java 99, but the broker runs on Java \\d+
            com.library     | missing bundle com.base >= 2.0.0
            rmqtt-indirect  | required bundle com.library does not resolve: missing bundle com.base >= 2.0.0
            rmqtt-service   | org.rmqtt.service is waiting for service java.lang.Runnable \\(a=b\\)
            rmqtt-file      | missing configuration file rmqtt-file.toml; missing key url
            rmqtt-key       | org.rmqtt.key failed: java.lang.IllegalStateException: no server; missing key url
            rmqtt-class     | org.rmqtt.class failed: .*JsonObject; add com.google.gson to Import-Package, or embed it
            rmqtt-activator | the activator failed: .*ClassNotFoundException: com.absent.Activator.*
            plain.jar       | not an OSGi bundle: the manifest has no Bundle-SymbolicName
            """)
    void saysWhatIsMissing(String name, String reason) throws Exception {
        String line = ".* ERROR .*Plug-in " + name + "( 1.0.0)? failed to start: " + reason;
        broker.awaitLine(each -> each.matches(line));

        JsonObject plugin = api.get("/plugins/1/" + name).object();
        assertThat(plugin.get("state").getAsString()).isEqualTo("FAILED");
        assertThat(plugin.get("descr").getAsString()).matches(reason);
        assertThat(broker.output().lines().filter(each -> each.matches(line))).hasSize(1);
    }

    @Test
    void aPluginStartsWhenTheMissingPackageArrives() throws Exception {
        broker.awaitLine(line -> line.endsWith("rmqtt-late 1.0.0 failed to start: missing package com.late"));
        assertThat(api.call("PUT", "/plugins/1/rmqtt-late/load", null).text()).contains("missing package com.late");

        deploy("late-library", TestBundle.library("com.late", "1").header("Export-Package", "com.late"));

        broker.awaitLine(line -> line.endsWith("Plug-in rmqtt-late 1.0.0 is running now"));
        assertThat(api.get("/plugins/1").text()).doesNotContain("com.late");
    }
}
