package org.rmqtt.container;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Dictionary;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceReference;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.rmqtt.api.broker.PluginRegistry;
import org.rmqtt.test.support.format.Stub;

class ContainerPluginsTest {
    private final List<String> pids = new ArrayList<>();
    private final List<Bundle> bundles = new ArrayList<>();
    private boolean hasAdmin = true;

    private final ConfigurationAdmin admin =
            Stub.of(ConfigurationAdmin.class, Map.of("listConfigurations", (Stub.Answer) filter -> pids.stream()
                    .map(pid -> Stub.of(Configuration.class, Map.of("getPid", pid)))
                    .toArray(Configuration[]::new)));

    @TempDir
    Path data;

    private ContainerPlugins plugins;

    @BeforeEach
    void create() {
        plugins = new ContainerPlugins(
                Stub.of(
                        BundleContext.class,
                        Map.of(
                                "getBundles",
                                (Stub.Answer) none -> bundles.toArray(Bundle[]::new),
                                "getServiceReference",
                                (Stub.Answer) type -> hasAdmin ? Stub.of(ServiceReference.class) : null,
                                "getService",
                                admin)),
                data);
    }

    private void install(String names) {
        Dictionary<String, String> headers = FrameworkUtil.asDictionary(Map.of(PluginRegistry.HEADER, names));
        bundles.add(Stub.of(Bundle.class, Map.of("getHeaders", headers)));
    }

    @Test
    void aPluginRunsWhileItIsInstalledAndConfigured() {
        install("rmqtt-topic-rewrite, rmqtt-p2p-messaging");
        pids.addAll(List.of("org.rmqtt.topic.rewrite", "org.rmqtt.sparkplug"));
        assertThat(plugins.names()).containsExactly("rmqtt-topic-rewrite");

        pids.clear();
        assertThat(plugins.names()).isEmpty();
    }

    @Test
    void aSecurityPluginCountsWithoutItsBundleAndAfterItsConfigurationIsDeleted() {
        pids.add("org.rmqtt.auth.file");
        assertThat(plugins.names()).containsExactly("rmqtt-auth-file");

        pids.clear();
        assertThat(plugins.names()).containsExactly("rmqtt-auth-file");
        assertThat(plugins.isConfigured("rmqtt-auth-file")).isFalse();
    }

    @Test
    void aMemberStaysInItsClusterWithoutAConfiguration() throws IOException {
        install("rmqtt-cluster-raft");
        assertThat(plugins.names()).isEmpty();

        Files.createFile(Files.createDirectory(data.resolve("raft")).resolve("identity"));
        assertThat(plugins.names()).containsExactly("rmqtt-cluster-raft");
    }

    @Test
    void noPluginStopsWhileConfigAdminIsUpdated() {
        install("rmqtt-cluster-raft");
        pids.add("org.rmqtt.cluster.raft");
        assertThat(plugins.names()).containsExactly("rmqtt-cluster-raft");

        hasAdmin = false;
        assertThat(plugins.names()).containsExactly("rmqtt-cluster-raft");
    }
}
