package org.rmqtt.config.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.config.key.TablePath;
import org.rmqtt.support.toml.Canonical;
import org.rmqtt.support.toml.TomlFile;
import org.rmqtt.support.toml.TomlLiteral;
import org.rmqtt.test.support.Seeds;

/** Compares random sequences of changes with a model in which each change sets its keys, and nothing else changes any. */
class RandomChangesTest {
    private static final int SEQUENCES = Integer.getInteger("rmqtt.config.sequences", 40);
    private static final int STEPS = 25;
    private static final String PLUGINS = "org.rmqtt.plugins";
    private static final String LIST = "default_startups";
    private static final String LIST_VARIABLE = "RMQTT_PLUGINS_DEFAULT_STARTUPS";
    private static final String COLOR_VARIABLE = "RMQTT_PLUGIN_RMQTT_BRIDGE_TEST_COLOR";

    /** Stands for the top level of the file. A table is known by its key {@code server}, which never changes. */
    private static final String TOP = "";

    @Test
    void theLaterChangeWinsAndNothingElseChanges(@TempDir Path directory) throws IOException {
        for (int i = 0; i < SEQUENCES; i++) {
            Sequence sequence = new Sequence(directory.resolve("n" + i), new Random(Seeds.first() * 1_000_003 + i));
            try {
                sequence.run();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("sequence " + i + ":\n" + String.join("\n", sequence.trace), e);
            }
        }
    }

    private record Commit(long version, String server, Map<String, Object> before, boolean isCreation) {}

    private static final class Sequence {
        private final Path directory;
        private final Random random;
        private final TestNode.Log log = new TestNode.Log();
        private final TestNode node;
        private final List<String> trace = new ArrayList<>();
        private final List<Commit> commits = new ArrayList<>();
        private final Map<String, Map<String, Object>> expected = new TreeMap<>();
        private final Set<String> running = new TreeSet<>(Set.of("plugin-0"));

        /** The latest committed value of each key, by table. */
        private final Map<String, Map<String, Object>> committed = new TreeMap<>();

        /** The cluster cannot follow these tables. */
        private final Set<String> renamedLocally = new TreeSet<>();

        private int counter;

        Sequence(Path directory, Random random) throws IOException {
            this.directory = directory;
            this.random = random;
            node = new TestNode(directory, log);
        }

        void run() throws IOException {
            Files.writeString(node.main, "plugins.default_startups = ['plugin-0']\n");
            expected.put(TOP, new TreeMap<>(Map.of("color", "red")));
            List<Map<String, Object>> tables = List.of(newTable(), newTable(), newTable());
            write(node.plugin, expected.get(TOP), tables);
            if (random.nextBoolean()) {
                node.environment.putAll(Map.of(LIST_VARIABLE, "plugin-0", COLOR_VARIABLE, "red"));
            }
            node.isWritable = random.nextBoolean();
            node.start();
            for (int step = 0; step < STEPS; step++) {
                step();
                node.catchUp();
                assertThat(actual(node)).isEqualTo(expected);
                assertThat((String[]) node.properties().get(PLUGINS).get(LIST))
                        .containsExactlyInAnyOrderElementsOf(running);
                assertThat(Files.readString(node.plugin)).doesNotContain("secret");
            }
            joinWithTablesInAnotherOrder();
        }

        private void step() throws IOException {
            switch (random.nextInt(16)) {
                case 0, 1, 2 -> editValue();
                case 3, 4 -> editTables();
                case 5, 6, 7, 8 -> changeKeys();
                case 9 -> addTable();
                case 10 -> rollBack();
                case 11 -> changePlugins();
                case 12 -> restart();
                case 13 -> refuse();
                case 14 -> {
                    node.isWritable = !node.isWritable;
                    trace.add("writable: " + node.isWritable);
                }
                default -> {
                    trace.add("reload");
                    node.reload();
                }
            }
        }

        private String fresh(String prefix) {
            return prefix + "-" + ++counter;
        }

        private <T> T pick(Collection<T> choices) {
            return List.copyOf(choices).get(random.nextInt(choices.size()));
        }

        private Map<String, Object> newTable() {
            String server = fresh("server");
            expected.put(server, new TreeMap<>(Map.of("server", server, "name", fresh("name"))));
            return new TreeMap<>(expected.get(server));
        }

        private static String server(Map<String, Object> table) {
            return table.getOrDefault("server", TOP).toString();
        }

        private static Map<String, Object> top(Map<String, Object> values) {
            Map<String, Object> top = new TreeMap<>(values);
            top.keySet().removeIf(key -> key.startsWith("bridges."));
            return top;
        }

        private static Map<String, Map<String, Object>> actual(TestNode node) {
            Map<String, Object> values = node.properties().getOrDefault(TestNode.PID, Map.of());
            Map<String, Map<String, Object>> all = new TreeMap<>(Map.of(TOP, top(values)));
            TablePath.tables(values, "bridges")
                    .values()
                    .forEach(table -> assertThat(all.put(server(table), table))
                            .as("a second table like %s", table)
                            .isNull());
            return all;
        }

        private static void write(Path file, Map<String, Object> top, List<Map<String, Object>> tables)
                throws IOException {
            StringBuilder text = new StringBuilder();
            BiConsumer<String, Object> line = (key, value) -> text.append(key + " = " + TomlLiteral.of(value) + "\n");
            top.forEach(line);
            for (Map<String, Object> table : tables) {
                text.append("[[bridges]]\n");
                table.forEach(line);
            }
            Files.writeString(file, text);
        }

        /** Edits the file as it is on disk, and may reorder its tables. */
        private void edit(Path file, BiConsumer<Map<String, Object>, List<Map<String, Object>>> edit)
                throws IOException {
            Map<String, Object> values =
                    TomlFile.parse("f", Files.readString(node.plugin)).values();
            Map<String, Object> top = top(values);
            List<Map<String, Object>> tables =
                    new ArrayList<>(TablePath.tables(values, "bridges").values());
            edit.accept(top, tables);
            if (random.nextBoolean()) {
                Collections.shuffle(tables, random);
            }
            write(file, top, tables);
            trace.add("edit: " + top + " " + tables);
        }

        private void editValue() throws IOException {
            edit(node.plugin, (top, tables) -> {
                Map<String, Object> table = tables.isEmpty() || random.nextInt(3) == 0 ? top : pick(tables);
                String server = server(table);
                String key = pick(List.of("color", "size", "password"));
                table.put(key, fresh(server + "-edit"));
                boolean isShadowed =
                        server.equals(TOP) && key.equals("color") && node.environment.containsKey(COLOR_VARIABLE);
                if (!isShadowed) {
                    expected.get(server).put(key, table.get(key));
                }
            });
            if (random.nextInt(3) == 0) {
                trace.add("that edit was made while the node was stopped");
                node.start();
            } else {
                node.reload();
            }
        }

        private void editTables() throws IOException {
            edit(node.plugin, (top, tables) -> {
                int kind = tables.isEmpty() ? 0 : random.nextInt(4);
                if (kind == 0) {
                    tables.add(random.nextInt(tables.size() + 1), newTable());
                    return;
                }
                Map<String, Object> table = pick(tables);
                Map<String, Object> model = expected.get(server(table));
                if (kind == 1) {
                    table.put("name", fresh("renamed"));
                    model.put("name", table.get("name"));
                    renamedLocally.add(server(table));
                } else if (kind == 2) {
                    tables.remove(table);
                    expected.remove(server(table));
                } else if (table.remove("size") != null) {
                    model.remove("size");
                }
            });
            node.reload();
        }

        private void changeKeys() throws IOException {
            String server = pick(expected.keySet());
            Map<String, Object> changes = new HashMap<>();
            for (int i = random.nextInt(2); i < 2; i++) {
                String key = pick(
                        server.equals(TOP)
                                ? List.of("color", "size", "password")
                                : List.of("size", "password", "name"));
                boolean isRemoval = !key.equals("name") && random.nextInt(4) == 0;
                changes.put(key, isRemoval ? null : fresh(server + (key.equals("password") ? "-secret" : "-api")));
            }
            String prefix = TablePath.tables(node.properties().get(TestNode.PID), "bridges").entrySet().stream()
                    .filter(each -> server(each.getValue()).equals(server))
                    .map(each -> "bridges." + each.getKey() + ".")
                    .findFirst()
                    .orElse("");
            submit(server, prefix, changes, false);
        }

        private void addTable() throws IOException {
            var tables = TablePath.tables(node.properties().get(TestNode.PID), "bridges");
            Map<String, Object> table = newTable();
            table.put("password", fresh(server(table) + "-secret"));
            submit(server(table), "bridges." + (tables.isEmpty() ? 0 : tables.lastKey() + 1) + ".", table, true);
        }

        /** Makes a run-time change, on this node or through the Raft log. */
        private void submit(String server, String prefix, Map<String, Object> changes, boolean isCreation)
                throws IOException {
            Map<String, Object> before = new HashMap<>();
            Map<String, Object> here = new HashMap<>();
            Map<String, String> shared = new HashMap<>();
            changes.forEach((key, value) -> {
                before.put(key, expected.get(server).get(key));
                expected.get(server).compute(key, (same, old) -> value);
                here.put(prefix + key, value);
                shared.put(
                        "settings/" + TestNode.PLUGIN + "/" + prefix + key, value == null ? null : Canonical.of(value));
            });
            if (random.nextBoolean()) {
                trace.add("change on this node: " + here);
                node.change(TestNode.PID, here);
                if (changes.containsKey("name")) {
                    renamedLocally.add(server);
                }
            } else {
                long version = node.revisions
                        .commit("test", shared)
                        .toCompletableFuture()
                        .join();
                trace.add("commit " + version + ": " + here);
                committed.computeIfAbsent(server, any -> new HashMap<>()).putAll(changes);
                commits.add(new Commit(version, server, before, isCreation));
                if (!isCreation && random.nextInt(4) == 0) {
                    node.catchUp();
                    assertThat(rollBack(commits.get(commits.size() - 1)))
                            .as("the latest version is rolled back")
                            .isTrue();
                }
            }
        }

        private void rollBack() {
            List<Commit> changes =
                    commits.stream().filter(commit -> !commit.isCreation).toList();
            if (!changes.isEmpty()) {
                rollBack(pick(changes));
            }
        }

        /** A refused rollback changes nothing. */
        private boolean rollBack(Commit commit) {
            trace.add("roll back " + commit.version);
            try {
                node.revisions
                        .rollBack("test", commit.version)
                        .toCompletableFuture()
                        .join();
            } catch (IllegalArgumentException e) {
                trace.add("refused: " + e.getMessage());
                return false;
            }
            commit.before.forEach((key, value) -> expected.get(commit.server).compute(key, (same, old) -> value));
            committed.get(commit.server).putAll(commit.before);
            return true;
        }

        private void changePlugins() throws IOException {
            String name = random.nextBoolean() || running.isEmpty() ? fresh("plugin") : pick(running);
            if (!running.remove(name)) {
                running.add(name);
            }
            trace.add("plug-ins: " + running);
            node.change(PLUGINS, Map.of(LIST, running.toArray(String[]::new)));
            if (random.nextBoolean()) {
                String added = fresh("plugin");
                trace.add("the file lists " + added + " too");
                TomlFile file = TomlFile.parse("f", Files.readString(node.main));
                List<Object> listed = new ArrayList<>((List<?>) file.values().get("plugins." + LIST));
                listed.add(added);
                Files.writeString(
                        node.main, file.with("plugins." + LIST, listed).text());
                if (!node.environment.containsKey(LIST_VARIABLE)) {
                    running.add(added);
                }
                node.reload();
            }
        }

        private void restart() throws IOException {
            if (node.environment.containsKey(LIST_VARIABLE) && random.nextBoolean()) {
                String added = fresh("plugin");
                running.add(added);
                node.environment.merge(LIST_VARIABLE, " " + added, String::concat);
                node.environment.put(COLOR_VARIABLE, fresh("variable"));
                expected.get(TOP).put("color", node.environment.get(COLOR_VARIABLE));
            }
            trace.add("restart with " + node.environment);
            node.start();
        }

        private void refuse() {
            trace.add("an invalid change");
            assertThatThrownBy(() -> node.change(PLUGINS, Map.of(LIST, new String[] {"rmqtt-auth-fle"})))
                    .hasMessageContaining("did you mean rmqtt-auth-file");
        }

        /** A new node applies the whole log, and each value must reach its table and no other. */
        private void joinWithTablesInAnotherOrder() throws IOException {
            TestNode joiner = new TestNode(directory.resolve("joiner"), log);
            Files.copy(node.main, joiner.main);
            edit(joiner.plugin, (top, tables) -> Collections.reverse(tables));
            joiner.start();
            TablePath.tables(joiner.properties().getOrDefault(TestNode.PID, Map.of()), "bridges").values().stream()
                    .filter(table -> table.containsKey("password") && table.containsKey("server"))
                    .forEach(table ->
                            assertThat(table.get("password").toString()).startsWith(server(table) + "-"));
            for (Map<String, Object> table : TablePath.tables(
                            joiner.properties().getOrDefault(TestNode.PID, Map.of()), "bridges")
                    .values()) {
                if (table.containsKey("server") && !renamedLocally.contains(server(table))) {
                    committed
                            .getOrDefault(server(table), Map.of())
                            .forEach((key, value) -> assertThat(table.get(key))
                                    .as("%s of %s", key, table)
                                    .isEqualTo(value));
                }
            }
        }
    }
}
