package org.rmqtt.itest.plugins;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Console;
import org.rmqtt.itest.fixture.TestBundle;
import org.rmqtt.itest.fixture.Tools;

/** A plug-in in the plug-in directory gets the same checks, forms and reference page as a shipped one. */
@Tag("long")
class ThirdPartySettingsIT {
    private static final String PLUGIN = "acme-geofence";
    private static final String PID = "org.acme.geofence";
    private static final String CONFIG = "/plugins/1/" + PLUGIN + "/config";

    private static final String COMPONENT = """
            <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.4.0" name="%s" activate="configure" modified="configure">
              <implementation class="%s"/>
            </scr:component>""";

    private static final String METATYPE = """
            <metatype:MetaData xmlns:metatype="http://www.osgi.org/xmlns/metatype/v1.2.0">
              <OCD id="geofence" name="Geofence">
                <AD id="max_radius" type="Integer" description="The largest radius." default="50"/>
              </OCD>
              <Designate pid="%s"><Object ocdref="geofence"/></Designate>
            </metatype:MetaData>""";

    @TempDir
    Path directory;

    private Path jars;

    @BeforeEach
    void createPluginDirectory() throws IOException {
        jars = Files.createDirectory(directory.resolve("jars"));
    }

    /** Deploys what bnd would build. */
    private void deploy() throws IOException {
        TestBundle bundle = new TestBundle()
                .header("Bundle-ManifestVersion", "2")
                .header("Bundle-SymbolicName", PID)
                .header("Import-Package", "org.rmqtt.api.config")
                .header("Service-Component", "component.xml")
                .header("RMQTT-Plugin", PLUGIN)
                .header("RMQTT-Keys", PLUGIN + "=" + Geofence.Config.class.getName())
                .type(Geofence.class)
                .type(Geofence.Config.class)
                .type(Geofence.Check.class)
                .entry("component.xml", COMPONENT.formatted(PID, Geofence.class.getName()))
                .entry("OSGI-INF/metatype/" + Geofence.Config.class.getName() + ".xml", METATYPE.formatted(PID));
        Files.move(Files.write(directory.resolve("geofence.jar"), bundle.bytes()), jars.resolve("geofence.jar"));
    }

    private String check(String... options) throws Exception {
        String script = "\"$0\" check --plugins-dir jars " + String.join(" ", options) + "; echo \"exit $?\"";
        Path rmqttd = BrokerProcess.root().resolve("run/rmqttd");
        return Tools.run(directory, "sh", "-c", script, rmqttd.toString());
    }

    @Test
    void rmqttdCheckExplainsItsKeysAndFindsItsErrors() throws Exception {
        deploy();
        Files.writeString(directory.resolve("rmqtt.toml"), "listener.tcp.a.addr = '127.0.0.1:1'");
        Files.writeString(
                Files.createDirectory(directory.resolve("plugins")).resolve(PLUGIN + ".toml"),
                "max_radius = 101\n[[zones]]\nname = 'yard'\nradius = 60\nraduis = 1");

        assertThat(check("-f", "rmqtt.toml"))
                .containsPattern("max_radius = 101\n +The largest radius")
                .containsPattern("zones.0.name = .yard.\n +The name of the zone")
                .contains(
                        "acme-geofence.toml:1: max_radius = 101: it must be an integer from 1 to 100",
                        "acme-geofence.toml:4: zones.0.radius = 60: it exceeds max_radius",
                        "acme-geofence.toml:5: unknown key zones.0.raduis; did you mean zones.0.radius?")
                .endsWith("errors: 2, warnings: 1\nexit 2\n");
    }

    @Test
    void itHasAReferencePage() throws Exception {
        deploy();

        assertThat(check("--reference", PLUGIN))
                .contains(
                        "### acme-geofence.toml (PID `org.acme.geofence`)",
                        "| key | default | allowed values | description | change |",
                        "| `max_radius` | `50` | 1 to 100 | The largest radius. | live |",
                        "| `zones.<n>.name` | required | string | The name of the zone. | live |")
                .endsWith("exit 0\n");
    }

    @Test
    void itsEditsAreCheckedAndPersistedFromTheMomentItIsDeployed() throws Exception {
        try (BrokerProcess broker = BrokerProcess.in(directory)
                .plugin("rmqtt-http-api", "")
                .arguments("--plugins-dir", jars.toString())
                .start()) {
            broker.plugin(PLUGIN, "max_radus = 1");
            broker.awaitLine(line -> line.contains("no known plug-in reads this file"));
            deploy();
            broker.awaitLine(line -> line.contains("toml:1: unknown key max_radus; did you mean max_radius?"));

            broker.plugin(PLUGIN, "[[zones]]\nname = 'yard'\nradius = 60\n");
            broker.awaitLine(line -> line.contains("toml:3: zones.0.radius = 60: it exceeds max_radius"));
            broker.plugin(PLUGIN, "[[zones]]\nname = 'yard'\n");
            broker.awaitLine(line -> line.contains("Geofence: max 50, [yard 5]"));
            assertThat(broker.output()).doesNotContain("yard 60");

            Api api = new Api(broker);
            api.await(CONFIG, answer -> answer.status() == 200);
            assertThat(api.get("/plugins/1/" + PLUGIN + "/settings").text())
                    .contains("The largest radius.", "The name of the zone.", "zones.0.radius", "zones.1.name");
            assertThat(api.call("PUT", CONFIG, "{\"max_radius\":0}").text()).contains("from 1 to 100");
            assertThat(api.call("PUT", CONFIG, "{\"max_radius\":4}").text()).contains("it exceeds max_radius");
            assertThat(api.call("PUT", CONFIG, "{\"zones.1.radius\":4}").text()).contains("zones.1 requires name");
            api.call("PUT", CONFIG, "{\"zones.0.radius\":7}");
            broker.awaitLine(line -> line.contains("Geofence: max 50, [yard 7]"));
            broker.awaitLine(line -> line.contains("zones.0.radius = 7 at run time; persisted in"));

            Console console = Console.of(broker);
            assertThat(console.configure(PID, "max_radius", "101").body()).contains("Not saved: max_radius = 101");
            api.await(CONFIG, answer -> !answer.text().contains("max_radius"));
            console.configure(PID, "max_radius", "80");
            broker.awaitLine(line -> line.contains("max_radius = 80 at run time; persisted in"));
            assertThat(broker.config().resolveSibling("plugins/" + PLUGIN + ".toml"))
                    .content()
                    .contains("max_radius = 80", "radius = 7");
            assertThat(api.get("/nodes/1/config").text())
                    .contains("\"key\":\"max_radius\",\"value\":\"80\",\"source\":\"file\"");

            assertThat(api.call("PUT", CONFIG, "{\"max_radius\":null}").status())
                    .isEqualTo(200);
            assertThat(api.get(CONFIG).text()).doesNotContain("max_radius");
        }
    }
}
