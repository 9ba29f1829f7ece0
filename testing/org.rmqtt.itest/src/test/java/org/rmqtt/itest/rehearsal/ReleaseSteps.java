package org.rmqtt.itest.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.rmqtt.itest.fixture.BrokerProcess;

/** Rolling updates to this build and their rollback, by the commands of the upgrade guide. */
final class ReleaseSteps {
    private static final String TO_REMOVE = "before a rollback";
    private static final Pattern TO_SET = Pattern.compile("drops messages by default; set in (\\S+)\\.toml: (.*)");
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
                        "nodes of the previous release answer",
                        () -> assertThat(node.call("GET", path, null).object().getAsJsonArray("errors"))
                                .isEmpty());
            }
        }
        Model.eventually(
                "the update needs no finalization",
                () -> assertThat(update(stage.anyNode()).get("finalized").getAsBoolean())
                        .isTrue());
    }

    static void downgrade(Stage stage) throws Exception {
        for (Node node : stage.site().nodes) {
            String status = status(node);
            assertThat(status).doesNotContain(TO_REMOVE);
            setAdvisedKeys(node, status);
            assertThat(update(node).getAsJsonArray("new_keys")).isEmpty();
            install(stage, node, previousRelease(), commands("Roll back", "sh"));
        }
    }

    /** Uses variables, because a rollback of the chart restores files that have limits. */
    private static void setAdvisedKeys(Node node, String status) {
        for (MatchResult advice : TO_SET.matcher(status).results().toList()) {
            String prefix = advice.group(1).equals("rmqtt") ? "RMQTT_" : "RMQTT_PLUGIN_" + advice.group(1) + "_";
            Pattern.compile("(\\S+) = \"?(\\w+)")
                    .matcher(advice.group(2))
                    .results()
                    .forEach(key -> node.rollbackVariables.put(
                            (prefix + key.group(1)).replaceAll("\\W", "_").toUpperCase(Locale.ROOT), key.group(2)));
        }
    }

    private static String status(Node node) throws Exception {
        return node.exec(String.join("; ", commands("Roll back", "console")));
    }

    /** Warnings give exit code 1. */
    private static String check(Node node, String command) throws Exception {
        StringBuilder variables = new StringBuilder();
        node.rollbackVariables.forEach((name, value) -> variables.append(name + "=" + value + " "));
        return node.exec(variables + command + " || [ $? = 1 ]");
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
                            .noneMatch(line -> line.contains(TO_REMOVE))
                            .noneMatch(TO_SET.asPredicate());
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
