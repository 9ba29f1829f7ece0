package org.rmqtt.runtime.plugin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.runtime.plugin.TestNode.jar;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.osgi.framework.Bundle;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.framework.wiring.BundleWiring;
import org.rmqtt.runtime.plugin.PluginStatus.State;

/** Deployed libraries cannot refresh the shipped bundles. */
class WiringIsolationTest {
    @TempDir
    Path directory;

    private TestNode node;

    @BeforeEach
    void start() throws Exception {
        node = new TestNode(directory);
        node.await(node.boot(Duration.ZERO));
    }

    @AfterEach
    void stop() throws Exception {
        node.close();
    }

    private Bundle runTransport(String header) throws Exception {
        Bundle transport = node.ship("transport", jar("transport", 1, PluginKind.OTHER, header));
        node.plugins.start("transport");
        return transport;
    }

    private static byte[] library(int version, String... headers) throws IOException {
        return jar(
                "library",
                version,
                null,
                Stream.concat(Stream.of(headers), Stream.of("Export-Package: lib;version=" + version))
                        .toArray(String[]::new));
    }

    /** Returns when the deployer has seen all earlier changes. */
    private void sync(int round) throws IOException {
        node.deploy("marker", jar("marker", round, null));
        node.awaitStored("marker", round);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"Import-Package: lib", "Require-Bundle: library", "Import-Package: extra;resolution:=optional"})
    void aShippedBundleIgnoresDeployedLibraries(String header) throws Exception {
        node.ship("library", library(1));
        node.deploy("library", jar("library", 2, null, "Export-Package: lib;version=2,extra"));
        node.awaitStored("library", 2);
        BundleWiring wiring = runTransport(header).adapt(BundleWiring.class);

        node.undeploy("library");
        sync(1);

        assertThat(wiring.isCurrent()).isTrue();
    }

    @Test
    void aShippedFragmentDoesNotAttachToADeployedHost() throws Exception {
        node.ship("library", library(1));
        Bundle fragment = node.ship("native", jar("native", 1, null, "Fragment-Host: library"));
        runTransport("Import-Package: lib");

        node.deploy("library", library(2));
        node.awaitStored("library", 2);

        assertThat(fragment.adapt(BundleWiring.class).getRequiredWires(BundleRevision.HOST_NAMESPACE))
                .hasSize(1);
    }

    @Test
    void aDeployedFragmentAttachesOnlyToADeployedHost() throws Exception {
        node.ship("library", library(1));
        BundleWiring wiring = runTransport("Import-Package: lib").adapt(BundleWiring.class);

        node.deploy("native", jar("native", 1, null, "Fragment-Host: library"));
        node.awaitAlarm("native: a deployed fragment cannot attach to a shipped bundle");
        node.deploy("library", library(2));
        node.awaitStored("native", 1);

        assertThat(wiring.isCurrent()).isTrue();
    }

    @Test
    void copyingAShippedLibraryChangesNothing() throws Exception {
        node.ship("library", library(1));
        BundleWiring wiring = runTransport("Import-Package: lib").adapt(BundleWiring.class);

        for (int round = 1; round <= 2; round++) {
            node.deploy("library", library(1));
            sync(round);
        }
        node.undeploy("library");
        sync(3);

        assertThat(wiring.isCurrent()).isTrue();
    }

    @Test
    void aPatchedLibraryReplacesTheShippedOneAndMayNeedAnother() throws Exception {
        Bundle library = node.ship("library", library(1));
        BundleWiring wiring = runTransport("Import-Package: lib").adapt(BundleWiring.class);

        node.deploy("extra", jar("extra", 1, null, "Export-Package: extra"));
        node.deploy("library", library(1, "Import-Package: extra"));
        sync(1);

        node.awaitState("transport", 1, State.READY);
        assertThat(wiring.isCurrent()).isFalse();
        assertThat(library.adapt(BundleWiring.class).getRequiredWires(BundleRevision.PACKAGE_NAMESPACE))
                .hasSize(1);
    }
}
