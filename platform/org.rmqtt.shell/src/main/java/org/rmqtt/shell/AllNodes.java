package org.rmqtt.shell;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.Dictionary;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.felix.service.command.CommandSession;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.broker.PluginRegistry;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.api.config.NodeConfig;
import org.rmqtt.api.operation.Alarm;
import org.rmqtt.api.operation.Alarms;

/** The commands that each node carries out for itself; their tables are put together, with the node in the last column. */
@Component(service = AllNodes.class, immediate = true)
public final class AllNodes {
    /** The variable of a session that is true while only this node is meant. */
    static final String LOCAL = "rmqtt.local";

    /**
     * The request for the settings that the previous release does not have. It names that release, which therefore does not answer it:
     * it would list what its own predecessor lacks.
     */
    static final String NEW_KEYS = "keys-since-c0602b3b";

    /** Adds a user outside a Raft cluster. The arguments are the hash and the name. */
    static final String ADD_USER = "add-user";

    /** Waits for the version of the cluster configuration that adds a user. */
    static final String AWAIT_USER = "await-user";

    private static final String SUBJECT = "rmqtt-shell";
    private static final long PATIENCE_SECONDS = 5;

    /** A change may include the start of a plug-in. */
    private static final long CHANGE_TIMEOUT_SECONDS = 30;

    private final BrokerRuntime runtime;
    private final PluginRegistry plugins;
    private final ConfigurationAdmin configurations;
    private final NodeConfig config;
    private final AtomicReference<PeerNetwork> network = new AtomicReference<>();

    @Reference(cardinality = ReferenceCardinality.OPTIONAL)
    private volatile Alarms alarms;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL)
    private volatile NodeUsers users;

    /** For the broker of this node. */
    @Activate
    public AllNodes(
            @Reference BrokerRuntime runtime,
            @Reference PluginRegistry plugins,
            @Reference ConfigurationAdmin configurations,
            @Reference NodeConfig config) {
        this.config = config;
        this.runtime = runtime;
        this.plugins = plugins;
        this.configurations = configurations;
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void setNetwork(PeerNetwork fresh) {
        network.set(fresh);
        fresh.answer(SUBJECT, question -> {
            String[] words = new String(question.bytes(), StandardCharsets.UTF_8).split(" ", 2);
            return TextTable.GSON.toJson(here(words[0], words[1])).getBytes(StandardCharsets.UTF_8);
        });
    }

    void unsetNetwork(PeerNetwork gone) {
        network.compareAndSet(gone, null);
        gone.answer(SUBJECT, null);
    }

    /** The rows of this node, then those of the others. */
    TextTable ask(CommandSession session, String what, String with) {
        TextTable all = here(what, with);
        if (all.hasHeads() && !Boolean.TRUE.equals(session.get(LOCAL))) {
            all.add(askPeers(what, with, PATIENCE_SECONDS));
        }
        return all;
    }

    /** Has each other node make a change, and returns the failures. */
    List<String> tellPeers(String what, String with) {
        return askPeers(what, with, CHANGE_TIMEOUT_SECONDS).troubles();
    }

    private TextTable askPeers(String what, String with, long timeoutSeconds) {
        TextTable all = new TextTable();
        PeerNetwork peers = network.get();
        if (peers != null) {
            List<CompletableFuture<TextTable>> answers = peers.peers().stream()
                    .filter(node -> node != runtime.nodeId())
                    .sorted()
                    .map(node -> peers.ask(node, SUBJECT, (what + " " + with).getBytes(StandardCharsets.UTF_8))
                            .toCompletableFuture()
                            .orTimeout(timeoutSeconds, TimeUnit.SECONDS)
                            .handle((answer, failure) -> failure == null
                                    ? TextTable.GSON.fromJson(
                                            new String(answer, StandardCharsets.UTF_8), TextTable.class)
                                    : failed("node " + node + " did not respond")))
                    .toList();
            answers.forEach(answer -> all.add(answer.join()));
        }
        return all;
    }

    private static TextTable failed(String why) {
        TextTable table = new TextTable();
        table.troubles().add(why);
        return table;
    }

    private TextTable here(String what, String with) {
        try {
            return switch (what) {
                case "clients" -> clients(with);
                case "plugins" -> plugins();
                case "stats" -> figures(runtime.gauges());
                case "metrics" -> figures(runtime.counters());
                case "health" -> health();
                // the previous release sends the last two
                case NEW_KEYS, "new-keys", "keys-since-3fb64fec" -> newKeys();
                case "level" -> level(with);
                case ADD_USER, AWAIT_USER -> changeUsers(what, with);
                default -> failed("node " + runtime.nodeId() + " does not support the command " + what);
            };
        } catch (IOException | TimeoutException e) {
            return failed("node " + runtime.nodeId() + ": " + e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return failed("node " + runtime.nodeId() + " is shutting down");
        }
    }

    private TextTable changeUsers(String what, String with) throws IOException, InterruptedException, TimeoutException {
        NodeUsers local = users;
        if (local == null) {
            return failed("node " + runtime.nodeId() + " is not ready");
        }
        try {
            if (what.equals(AWAIT_USER)) {
                local.awaitVersion(Long.parseLong(with));
            } else {
                String[] words = with.split(" ", 2);
                local.add(words[1], words[0]);
            }
            return new TextTable();
        } catch (IllegalArgumentException | IllegalStateException e) {
            return failed("node " + runtime.nodeId() + ": " + e.getMessage());
        }
    }

    private TextTable clients(String part) throws InterruptedException, TimeoutException {
        TextTable table = new TextTable(
                "client", "state", "address", "version", "user", "subscriptions", "queue", "inflight", "node");
        Commands.await(runtime.clients(view -> view.client().clientId().contains(part), Commands.MAX_ROWS)).stream()
                .sorted(Comparator.comparing(view -> view.client().clientId()))
                .forEach(view -> table.row(
                        view.client().clientId(),
                        view.connected() ? "connected" : "away",
                        view.client().connection().remoteText(),
                        view.connectedMillis() == 0
                                ? ""
                                : view.client().version().toString(),
                        view.client().username(),
                        view.subscriptions(),
                        view.queueMessages(),
                        view.inflightMessages(),
                        runtime.nodeId()));
        return table;
    }

    private TextTable newKeys() {
        TextTable table = new TextTable("what", "value", "node");
        for (NodeConfig.RollbackStep step : config.rollbackSteps()) {
            NodeConfig.Setting setting = step.setting();
            String place = (setting.value().source() + " " + setting.value().location()).strip();
            String values = step.values().isEmpty() ? "" : "only " + String.join(", ", step.values()) + " from ";
            table.row(
                    "remove before a rollback",
                    values + (setting.plugin() + " " + setting.key()).strip() + " (" + place + ")",
                    runtime.nodeId());
        }
        config.rollbackRisks().forEach(risk -> table.row("rollback risk", risk, runtime.nodeId()));
        return table;
    }

    private TextTable plugins() {
        TextTable table = new TextTable("plug-in", "state", "version", "detail", "node");
        plugins.plugins()
                .forEach(view -> table.row(view.name(), view.state(), view.version(), view.detail(), runtime.nodeId()));
        return table;
    }

    private TextTable figures(Map<String, Long> figures) {
        TextTable table = new TextTable("name", "value", "node");
        figures.forEach((name, value) -> table.row(name, value, runtime.nodeId()));
        return table;
    }

    private TextTable health() {
        TextTable table = new TextTable("state", "detail", "node");
        Alarms board = alarms;
        List<Alarm> found = board == null ? List.of() : board.look();
        found.forEach(alarm -> table.row(alarm.kind(), alarm.text(), runtime.nodeId()));
        if (board == null) {
            table.troubles().add("node " + runtime.nodeId() + " cannot report alarms: org.rmqtt.alarms is stopped");
        } else if (found.isEmpty()) {
            table.row("ok", "", runtime.nodeId());
        } else {
            table.troubles().add("node " + runtime.nodeId() + " has alarms");
        }
        return table;
    }

    private TextTable level(String wanted) throws IOException {
        Configuration configuration = configurations.getConfiguration(Commands.LOG_PID, "?");
        Dictionary<String, Object> properties =
                Objects.requireNonNullElse(configuration.getProperties(), new Hashtable<>());
        if (!wanted.isEmpty()) {
            properties.put("level", wanted);
            configuration.update(properties);
        }
        TextTable table = new TextTable("level", "node");
        table.row(Objects.requireNonNullElse(properties.get("level"), "info"), runtime.nodeId());
        return table;
    }
}
