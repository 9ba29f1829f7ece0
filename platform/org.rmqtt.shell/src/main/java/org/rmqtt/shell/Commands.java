package org.rmqtt.shell;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Dictionary;
import java.util.Hashtable;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Descriptor;
import org.apache.felix.service.command.Parameter;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.broker.ClusterView;
import org.rmqtt.api.broker.PluginRegistry;
import org.rmqtt.api.broker.PluginRegistry.PluginException;
import org.rmqtt.api.broker.RouteView;
import org.rmqtt.api.config.NodeConfig;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.api.time.BrokerTime;

/** The commands of scope {@code rmqtt}; each returns what is shown. On the thread of a shell, which may wait. */
@Component(
        name = "org.rmqtt.shell.commands",
        service = Commands.class,
        property = {
            "osgi.command.scope=rmqtt",
            "osgi.command.function=clients",
            "osgi.command.function=subs",
            "osgi.command.function=routes",
            "osgi.command.function=cluster",
            "osgi.command.function=plugins",
            "osgi.command.function=stats",
            "osgi.command.function=metrics",
            "osgi.command.function=kick",
            "osgi.command.function=giveup",
            "osgi.command.function=publish",
            "osgi.command.function=health",
            "osgi.command.function=log",
            "osgi.command.function=retained",
            "osgi.command.function=trace"
        })
public final class Commands {
    static final int MAX_ROWS = 1000;
    private static final long PATIENCE_SECONDS = 30;
    private static final int PAYLOAD_BYTES = 60;
    private static final List<String> LEVELS = List.of("trace", "debug", "info", "warn", "error", "off");
    static final String LOG_PID = "org.rmqtt.log";

    private final BrokerRuntime runtime;
    private final PluginRegistry plugins;
    private final ConfigurationAdmin configurations;
    private final NodeConfig config;
    private final AllNodes nodes;

    /** Commands on the broker of this node. */
    @Activate
    public Commands(
            @Reference BrokerRuntime runtime,
            @Reference PluginRegistry plugins,
            @Reference ConfigurationAdmin configurations,
            @Reference NodeConfig config,
            @Reference AllNodes nodes) {
        this.config = config;
        this.nodes = nodes;
        this.runtime = runtime;
        this.plugins = plugins;
        this.configurations = configurations;
    }

    static <T> T await(CompletionStage<T> stage) throws InterruptedException, TimeoutException {
        try {
            return stage.toCompletableFuture().get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause().getMessage(), e.getCause());
        }
    }

    /** Shows sessions. */
    @Descriptor("lists the sessions whose client ID contains a string")
    public Object clients(
            CommandSession session, @Descriptor("a substring of the client ID; default: all clients") String... parts) {
        return nodes.ask(session, "clients", String.join(" ", parts));
    }

    /** Shows alarms. */
    @Descriptor("lists the alarms of all nodes; fails if there are any")
    public Object health(CommandSession session) {
        return nodes.ask(session, "health", "");
    }

    /** Shows or sets the level of the log. */
    @Descriptor("shows or sets the log level on all nodes: log level, log level debug")
    public Object log(CommandSession session, String... words) {
        if (words.length == 0
                || words.length > 2
                || !words[0].equals("level")
                || words.length == 2 && !LEVELS.contains(words[1])) {
            throw new UsageException("expected log level [LEVEL], where LEVEL is one of " + String.join(", ", LEVELS));
        }
        return nodes.ask(session, "level", words.length == 2 ? words[1] : "");
    }

    /** Shows retained messages. */
    @Descriptor("lists retained messages with the start of their payloads")
    public Object retained(@Descriptor("a topic filter; default: all topics") String... words)
            throws InterruptedException, TimeoutException {
        String filter = words.length == 0 ? "#" : String.join(" ", words);
        if (!Topics.isValidFilter(filter)) {
            throw new UsageException(filter + " is not a valid topic filter");
        }
        TextTable table = new TextTable("topic", "QoS", "bytes", "from", "payload");
        await(runtime.scanRetained(filter, 0, MAX_ROWS, message -> {
            byte[] payload = message.payload();
            table.row(
                    message.topic(),
                    message.qos().value(),
                    payload.length,
                    message.origin().clientId(),
                    new String(payload, 0, Math.min(payload.length, PAYLOAD_BYTES), StandardCharsets.UTF_8));
            return true;
        }));
        return table;
    }

    /** Shows the subscriptions of a client. */
    @Descriptor("lists the subscriptions of one client or of all clients, on all nodes")
    public Object subs(@Descriptor("a client ID; default: all clients") String... clientId)
            throws InterruptedException, TimeoutException {
        String wanted = String.join(" ", clientId);
        TextTable table = new TextTable("client", "filter", "QoS", "node");
        await(wanted.isEmpty() ? runtime.routes(route -> true, MAX_ROWS) : runtime.subscriptions(wanted))
                .forEach(route -> table.row(
                        route.clientId(), route.text(), route.options().qos().value(), route.nodeId()));
        return table;
    }

    /** Shows who gets a topic. */
    @Descriptor("lists the routes of all nodes, or those that match a topic")
    public Object routes(@Descriptor("a topic name; default: all routes") String... topic)
            throws InterruptedException, TimeoutException {
        String wanted = String.join(" ", topic);
        TextTable table = new TextTable("filter", "client", "node", "state", "as");
        await(runtime.routes(route -> wanted.isEmpty() || matches(route, wanted), MAX_ROWS))
                .forEach(route -> table.row(
                        route.filter(),
                        route.clientId(),
                        route.nodeId(),
                        route.online() ? "connected" : "away",
                        route.text()));
        return table;
    }

    private static boolean matches(RouteView route, String topic) {
        return Topics.matches(route.filter(), topic);
    }

    /** Shows the cluster. */
    @Descriptor("shows the cluster status as seen by this node")
    public Object cluster() throws InterruptedException, TimeoutException {
        ClusterView view = await(runtime.cluster());
        TextTable table = new TextTable("what", "value");
        table.row("node", view.nodeId());
        table.row("is", view.member() ? "a member" : "alone");
        table.row("nodes up", view.nodes());
        table.row("leader", view.leaderId());
        table.row("cluster", view.clusterId());
        table.row("log", view.logState() + " " + view.logReason());
        table.row("applied", view.member() ? view.applied() : null);
        table.row("digest", String.format("%016x", view.digest()));
        table.row("level", view.level());
        new TreeMap<>(view.figures()).forEach(table::row);
        return table;
    }

    /** Shows the plug-ins. */
    @Descriptor("lists the plug-ins of each node")
    public Object plugins(CommandSession session) {
        return nodes.ask(session, "plugins", "");
    }

    /** Starts or stops a plug-in. */
    @Descriptor("starts or stops a plug-in, without changing the configuration")
    public String plugins(@Descriptor("start or stop") String verb, @Descriptor("the name of the plug-in") String name)
            throws PluginException {
        switch (verb) {
            case "start" -> {
                config.requireStartable(name);
                plugins.start(name);
            }
            case "stop" -> plugins.stop(name);
            default -> throw new UsageException("expected plugins start|stop NAME, found " + verb);
        }
        return plugins.plugins().stream()
                .filter(view -> view.name().equals(name))
                .map(view -> name + " is " + view.state() + " " + view.detail())
                .findFirst()
                .orElse(name)
                .strip();
    }

    /** Shows gauges. */
    @Descriptor("shows the gauges of each node")
    public Object stats(CommandSession session) {
        return nodes.ask(session, "stats", "");
    }

    /** Shows counters. */
    @Descriptor("shows the counters of each node")
    public Object metrics(CommandSession session) {
        return nodes.ask(session, "metrics", "");
    }

    /** Ends a session. */
    @Descriptor("disconnects a client and deletes its session, on any node")
    public String kick(@Descriptor("the client ID") String clientId) throws InterruptedException, TimeoutException {
        if (!await(runtime.kick(clientId))) {
            throw new IllegalArgumentException("no session found for client " + clientId);
        }
        return clientId + " was kicked";
    }

    /** Gives up what nodes have lost for good. */
    @Descriptor("deletes the sessions stored only on these nodes; use it for permanently lost nodes")
    public String giveup(@Descriptor("the node IDs") long... nodes) throws InterruptedException, TimeoutException {
        if (nodes.length == 0) {
            throw new UsageException("giveup requires at least one node ID");
        }
        int sessions = await(runtime.giveUp(Arrays.stream(nodes).boxed().toList()));
        return sessions + " sessions deleted"
                + (sessions == 0
                        ? ""
                        : "; the number of their queued messages is unknown, and messages.dropped does not include them");
    }

    /** Publishes a message. */
    @Descriptor("publishes a message")
    public String publish(
            @Parameter(
                            names = {"-q", "--qos"},
                            absentValue = "0")
                    int qos,
            @Parameter(
                            names = {"-r", "--retain"},
                            absentValue = "false",
                            presentValue = "true")
                    boolean retain,
            @Descriptor("the topic name") String topic,
            @Descriptor("the payload") String payload)
            throws InterruptedException, TimeoutException {
        if (qos < 0 || qos > 2) {
            throw new UsageException("--qos " + qos + ": expected 0, 1 or 2");
        }
        if (!Topics.isValidName(topic) || Topics.hasControl(topic)) {
            throw new UsageException(topic + " is not a valid topic name");
        }
        boolean any = await(runtime.publish(new Message(
                topic,
                payload.getBytes(StandardCharsets.UTF_8),
                QoS.of(qos),
                retain,
                MessageProperties.NONE,
                new Origin(Origin.Kind.ADMIN, runtime.nodeId(), "shell", null, null),
                BrokerTime.millis())));
        return any ? "published" : "published; no matching subscribers";
    }

    /** Traces clients or topics. */
    @Descriptor("logs the events of a client or topic: trace client <id>, trace topic <filter>, trace off")
    public String trace(String... words) throws IOException {
        String what = words.length == 0 ? "" : words[0];
        List<String> values = Arrays.asList(words).subList(Math.min(1, words.length), words.length);
        Configuration configuration = configurations.getConfiguration(LOG_PID, "?");
        Dictionary<String, Object> properties =
                configuration.getProperties() == null ? new Hashtable<>() : configuration.getProperties();
        switch (what) {
            case "client" -> properties.put("trace_clients", values.toArray(String[]::new));
            case "topic" -> {
                values.stream()
                        .filter(text -> TopicFilter.parse(text).isEmpty())
                        .forEach(text -> {
                            throw new UsageException(text + " is not a valid topic filter");
                        });
                properties.put("trace_topics", values.toArray(String[]::new));
            }
            case "off" -> {
                properties.put("trace_clients", new String[0]);
                properties.put("trace_topics", new String[0]);
            }
            default ->
                throw new UsageException("expected trace client <id> ..., trace topic <filter> ... or trace off");
        }
        configuration.update(properties);
        return what.equals("off") ? "tracing is off" : "tracing " + what + " " + String.join(" ", values);
    }
}
