package org.rmqtt.runtime.plugin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.security.Authorizer;

/** Whether a plug-in that fails at the node's first start keeps clients out. */
class PluginKindTest {
    private static final String NAME = "demo";

    @TempDir
    Path directory;

    /** Refers to a security interface without providing it, as an exporter of denied requests does. */
    interface AuditLog {
        void denied(Authorizer.Action action);
    }

    /** A bundle that cannot resolve. Its component description is present even if it provides no service. */
    private static byte[] jar(String imported, String provided, String header) throws IOException {
        String manifest = String.join(
                "\n",
                "Manifest-Version: 1.0",
                "Bundle-ManifestVersion: 2",
                "Bundle-SymbolicName: " + NAME,
                "RMQTT-Plugin: " + NAME,
                "Import-Package: com.absent,org.rmqtt.api." + imported + ";version=\"[1,9)\"",
                "Service-Component: OSGI-INF/absent.xml, OSGI-INF/demo*.xml",
                header.replace(", ", "\n"),
                "");
        String component = "<scr:component><service><provide interface='org.rmqtt.api." + provided + "'/></service>"
                + "<reference interface='org.rmqtt.api.security.Authorizer'/></scr:component>";
        String type = AuditLog.class.getName().replace('.', '/') + ".class";
        ByteArrayOutputStream jar = new ByteArrayOutputStream();
        try (JarOutputStream out = new JarOutputStream(jar);
                InputStream in = Objects.requireNonNull(AuditLog.class.getResourceAsStream("/" + type))) {
            out.putNextEntry(new JarEntry(JarFile.MANIFEST_NAME));
            out.write(manifest.getBytes(UTF_8));
            out.putNextEntry(new JarEntry("OSGI-INF/demo.xml"));
            out.write(component.getBytes(UTF_8));
            out.putNextEntry(new JarEntry(type));
            in.transferTo(out);
        }
        return jar.toByteArray();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            security | plugin.PluginFigures  | ''                                     | ''
            security | event.BrokerListener  | ''                                     | ''
            security | event.BrokerListener  | RMQTT-Awaited: true                    | ''
            security | plugin.Readiness      | RMQTT-Awaited: true, RMQTT-Kind: other | ''
            bridge   | plugin.Readiness      | RMQTT-Awaited: true, RMQTT-Bridge-Testers: demo=Demo | ''
            security | security.Authorizer   | ''                                     | a security plug-in is not ready
            security | tenant.TenantResolver | RMQTT-Kind: other                      | a security plug-in is not ready
            security | event.BrokerListener  | RMQTT-Kind: security                   | a security plug-in is not ready
            security | event.BrokerListener  | RMQTT-Kind: securty                    | a security plug-in is not ready
            security | plugin.Readiness      | RMQTT-Awaited: true                    | a security plug-in is not ready
            cluster  | plugin.Readiness      | RMQTT-Awaited: true                    | a security plug-in is not ready
            journal  | journal.Journal       | RMQTT-Awaited: true                    | a storage plug-in is not ready
            """)
    void theKindFollowsFromWhatTheBundleDeclares(String imported, String provided, String header, String refusal)
            throws Exception {
        Files.write(
                Files.createDirectory(directory.resolve("jars")).resolve("demo.jar"), jar(imported, provided, header));
        TestNode node = new TestNode(directory);
        try {
            node.await(node.boot(Duration.ZERO));

            node.awaitAlarm(".*com.absent.*");
            assertThat(node.late.refusal().map(LatePlugins.Refusal::summary).orElse(""))
                    .isEqualTo(refusal);
        } finally {
            node.close();
        }
    }
}
