package org.rmqtt.itest.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.rmqtt.itest.fixture.BrokerProcess;

/** Rolling updates to this build, their rollback, and their finalization, by the commands of the upgrade guide. */
final class ReleaseSteps {
    private static final String CONFIG = "/opt/rmqtt/config/rmqtt.toml";
    private static final String NEW_KEY = "mqtt.store_full.session_expiry_interval";
    private static final String TO_REMOVE = "before a rollback";
    private static final Pattern CODE_BLOCK = Pattern.compile("(?s)```(\\w+)\n(.*?)```");

    private ReleaseSteps() {}

    static Path previousRelease() {
        return Path.of(System.getProperty("rmqtt.previous"));
    }

    static void upgrade(Stage stage) throws Exception {
        for (Node node : stage.site().nodes) {
            deployJar(node);
        }
        for (Node node : stage.site().nodes) {
            install(stage, node, BrokerProcess.root(), commands("Upgrade and roll back", "sh"));
            node.exec("rm -r before-update");
            for (String path : List.of("/throttled", "/refusals")) {
                Model.eventually(
                        "nodes of the previous release answer, or say why not",
                        () -> assertThat(node.call("GET", path, null).object().getAsJsonArray("errors"))
                                .allMatch(error -> error.toString().contains("unsupported request")));
            }
        }
        Model.eventually("the update has not changed the level", () -> {
            JsonObject update = update(stage.anyNode());
            assertThat(update.get("finalized").getAsBoolean()).isFalse();
            assertThat(update.get("finalizes_at").isJsonNull()).isFalse();
        });
    }

    static void downgrade(Stage stage) throws Exception {
        Node last = stage.site().nodes.get(stage.site().nodes.size() - 1);
        // a pod's configuration returns with its chart
        if (stage.site().deployment != Deployment.HELM) {
            addAndRemoveNewKeys(stage.site().nodes, last);
        }
        for (Node node : stage.site().nodes) {
            assertThat(status(node)).contains("it can be rolled back").doesNotContain("node.finalize_after");
            assertThat(update(node).get("new_keys").toString()).doesNotContain("node.finalize_after");
            install(stage, node, previousRelease(), commands("Roll back", "sh"));
            if (last.isUpToDate()) {
                assertThat(last.api()
                                .call("PUT", "/cluster/update/finalize", null)
                                .text())
                        .contains("runs an earlier release");
            }
        }
    }

    /** Step 1 of the guide. Only a release of level 6 lacks {@code node.finalize_after}. */
    private static void addAndRemoveNewKeys(List<Node> nodes, Node asked) throws Exception {
        for (Node node : nodes) {
            node.edit("rmqtt", Map.of(NEW_KEY, "'2h'", "node.finalize_after", "'7d'"));
        }
        Model.eventually(
                "each node reports the new key",
                () -> assertThat(update(asked).getAsJsonArray("new_keys"))
                        .filteredOn(key -> key.toString().contains(NEW_KEY))
                        .hasSameSizeAs(nodes));
        assertThat(check(asked, "rmqttd check --rollback")).contains("does not have " + NEW_KEY);
        for (MatchResult row : Pattern.compile(TO_REMOVE + " +(\\S+) .* (\\d+)")
                .matcher(status(asked))
                .results()
                .toList()) {
            for (Node node : nodes) {
                if (node.id() == Long.parseLong(row.group(2))) {
                    node.exec("sed -i '/^" + row.group(1) + " = /d' " + CONFIG);
                }
            }
        }
        Predicate<String> concernsTarget = concernsTarget(asked);
        Model.eventually(
                "no new key is left",
                () -> assertThat(update(asked).getAsJsonArray("new_keys"))
                        .noneMatch(key -> concernsTarget.test(key.toString())));
    }

    /** The files of the previous release have keys that 4673d78a lacks. A release of level 6 lacks them too. */
    private static Predicate<String> concernsTarget(Node node) throws Exception {
        boolean isLevel6 = update(node).get("level").getAsInt() == 6;
        return warning -> isLevel6 || !warning.contains("the release 4673d78a");
    }

    private static String status(Node node) throws Exception {
        return node.exec(String.join("; ", commands("Roll back", "console")));
    }

    /** Warnings give exit code 1. */
    private static String check(Node node, String command) throws Exception {
        return node.exec(command + " || [ $? = 1 ]");
    }

    /** The commands in the {@code sh} or {@code console} blocks of a section. */
    private static List<String> commands(String heading, String language) throws IOException {
        String guide = Files.readString(BrokerProcess.root().resolve("docs/guides/upgrade.md"));
        String section = guide.split("# " + heading + "\n", 2)[1].split("\n#", 2)[0];
        String prompt = language.equals("console") ? "$ " : "";
        List<String> commands = CODE_BLOCK
                .matcher(section)
                .results()
                .filter(block -> block.group(1).equals(language))
                .flatMap(block -> block.group(2).lines())
                .filter(line -> line.startsWith(prompt))
                .map(line -> line.substring(prompt.length()))
                .toList();
        assertThat(commands).as("the commands under " + heading).isNotEmpty();
        return commands;
    }

    /** Stands in for systemd and apt, and runs the other commands as they are. */
    private static void install(Stage stage, Node node, Path tree, List<String> commands) throws Exception {
        stage.bystander().during(node, () -> {
            for (String command : commands) {
                if (command.equals("sudo systemctl stop rmqtt")) {
                    node.stop();
                } else if (command.startsWith("sudo apt install ")) {
                    putLogAside(node);
                    stage.site().containers.install(node.name, tree);
                } else if (command.equals("sudo systemctl start rmqtt")) {
                    stage.site().start(node);
                } else if (command.startsWith("rmqttd check ")) {
                    assertThat(check(node, command).lines())
                            .anyMatch(line -> line.contains("errors: 0"))
                            // the chart sets that key, and its rollback removes it
                            .filteredOn(line -> stage.site().deployment != Deployment.HELM || !line.contains(NEW_KEY))
                            .filteredOn(concernsTarget(node))
                            .noneMatch(line -> line.contains(TO_REMOVE));
                } else {
                    assertThat(command).as("a command of the guide").startsWith("rmqttd ");
                    node.exec(command);
                }
            }
            Site.awaitReplicated(node);
        });
        assertThat(node.isUpToDate()).isEqualTo(tree.equals(BrokerProcess.root()));
        awaitJar(node);
        stage.fleet().checkDelivery();
    }

    /** The errors of the previous release are no violation. */
    private static void putLogAside(Node node) throws IOException {
        String name = node.isUpToDate() ? node.name + "-updated.log" : "previous-" + node.name + ".log";
        Files.move(node.log(), node.log().resolveSibling(name), StandardCopyOption.REPLACE_EXISTING);
    }

    /** A plug-in on the PUBLISH path, as the previous release has built it. */
    private static void deployJar(Node node) throws Exception {
        Path ownVolume = node.path("/var/lib/rmqtt/plugins");
        Path jar = (Files.isDirectory(ownVolume) ? ownVolume : node.path("/opt/rmqtt/plugins")).resolve("template.jar");
        if (Files.notExists(jar)) {
            Files.copy(previousRelease().resolve("run/target/sdk/example-plugin.jar"), jar);
        }
        awaitJar(node);
    }

    private static void awaitJar(Node node) {
        Model.eventually(
                "the deployed jar runs on " + node.name,
                () -> assertThat(node.call("GET", "/plugins/" + node.id() + "/rmqtt-plugin-template", null)
                                .text())
                        .contains("\"state\":\"ACTIVE\""));
    }

    static void finalizeUpdate(Stage stage) throws Exception {
        stage.anyNode().exec(String.join("; ", commands("Finalize", "sh")));
        for (Node node : stage.site().nodes) {
            Model.eventually(
                    node.name + " has finalized the update",
                    () -> assertThat(update(node).get("finalized").getAsBoolean())
                            .isTrue());
        }
    }

    private static JsonObject update(Node node) throws Exception {
        return node.call("GET", "/cluster/update", null).object();
    }
}
