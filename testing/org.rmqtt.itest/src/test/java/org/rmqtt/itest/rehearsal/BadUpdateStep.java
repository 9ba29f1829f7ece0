package org.rmqtt.itest.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.TestBundle;

/** A plug-in on the PUBLISH path gets three bad updates, and its first version continues to run. */
final class BadUpdateStep {
    private static final String BUNDLE = "org.rmqtt.plugin.template";
    private static final String PLUGIN = "rmqtt-plugin-template";
    private static final String FILE = "template.jar";

    private BadUpdateStep() {}

    static void run(Stage stage) throws Exception {
        Node node = stage.anyNode();
        Path ownVolume = node.path("/var/lib/rmqtt/plugins");
        Path jar = (Files.isDirectory(ownVolume) ? ownVolume : node.path("/opt/rmqtt/plugins")).resolve(FILE);
        byte[] good = Files.readAllBytes(BrokerProcess.bundle(BUNDLE));
        stage.model().expectedErrors.add("Plug-in " + FILE);
        stage.bystander().onAllNodes(() -> {
            Files.write(jar, good);
            awaitFirstVersion(node);

            Files.write(jar, Arrays.copyOf(good, good.length / 2));
            awaitRejection(stage, node, "not a valid jar");

            Files.write(jar, update().header("Import-Package", "com.absent").bytes());
            awaitRejection(stage, node, "missing package com.absent");

            Files.write(
                    jar,
                    update().header("Import-Package", "org.osgi.framework")
                            .header("Bundle-Activator", "com.absent.Activator")
                            .bytes());
            awaitRejection(stage, node, "the activator failed");

            Files.delete(jar);
            Model.eventually(
                    "the plug-in is uninstalled",
                    () -> assertThat(node.call("GET", "/plugins/" + node.id(), null)
                                    .text())
                            .doesNotContain(PLUGIN, FILE));
        });
    }

    private static TestBundle update() {
        return TestBundle.plugin(PLUGIN, "9.0.0");
    }

    private static void awaitRejection(Stage stage, Node node, String reason) throws Exception {
        Model.eventually(
                "an alarm says why",
                () -> assertThat(node.call("GET", "/alarms", null)
                                .object()
                                .get("now")
                                .toString())
                        .contains(FILE, reason));
        awaitFirstVersion(node);
        stage.fleet().checkDelivery();
    }

    private static void awaitFirstVersion(Node node) throws Exception {
        Model.eventually("the first version runs", () -> {
            JsonObject plugin = node.call("GET", "/plugins/" + node.id() + "/" + PLUGIN, null)
                    .object();
            assertThat(plugin.get("state").getAsString()).isEqualTo("ACTIVE");
            assertThat(plugin.get("version").getAsString()).doesNotStartWith("9.");
        });
    }
}
