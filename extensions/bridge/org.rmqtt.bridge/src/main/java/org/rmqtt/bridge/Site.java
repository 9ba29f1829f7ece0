package org.rmqtt.bridge;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.LongSupplier;
import javax.net.ssl.SSLContext;
import org.osgi.framework.BundleContext;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.broker.ClusterView;
import org.rmqtt.api.cluster.Broadcast;
import org.rmqtt.api.config.ConfigFile;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.feed.DynamicFeed;
import org.rmqtt.api.feed.Feed;
import org.rmqtt.api.feed.FeedSettings;
import org.rmqtt.api.feed.FeedState;
import org.rmqtt.api.host.Host;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.api.time.BrokerTime;
import org.rmqtt.api.tls.ClientTls;
import org.rmqtt.api.tls.KeyMaterial;
import org.rmqtt.bridge.settings.ServerUrl;

/** What a link knows of its bridge and of the broker. Thread-safe. */
public final class Site {
    private final BundleContext context;
    private final BrokerRuntime runtime;
    private final String plugin;
    private final BridgeOptions options;
    private final Meters meters;
    private final Trail trail;
    private final Runnable wake;
    private final Duration timeout;
    private final TlsProbe tlsProbe = new TlsProbe();
    private volatile Table settings;
    private volatile Inlet inlet;
    private volatile Inlet deadLetterInlet;
    private volatile String node;
    private volatile Feed feed;
    private volatile Feed stateFeed;
    private volatile LongSupplier oldestPending = () -> Long.MAX_VALUE;

    /** Null in a test, and if dead letters are not stored. */
    private volatile Feed deadLetters;

    private volatile Duration reconnectInterval;

    Site(BundleContext context, BrokerRuntime runtime, String plugin, Table settings, Meters meters, Runnable wake) {
        this(context, runtime, plugin, BridgeOptions.DEFAULT, settings, meters, wake);
    }

    Site(
            BundleContext context,
            BrokerRuntime runtime,
            String plugin,
            BridgeOptions options,
            Table settings,
            Meters meters,
            Runnable wake) {
        this.options = options;
        this.context = context;
        this.runtime = runtime;
        this.plugin = plugin;
        change(settings);
        this.meters = meters;
        this.wake = wake;
        this.timeout = settings.duration("timeout");
        this.trail = new Trail(name());
        this.node = Long.toString(runtime.nodeId());
        this.inlet = new Inlet(this);
        this.deadLetterInlet = new Inlet(this);
    }

    /** The same for a connection beside that of the bridge. */
    Site forTest() {
        Site test = new Site(context, runtime, plugin, options, settings, meters, () -> {});
        test.node = "test" + node;
        return test;
    }

    /** Whether the connection is only tried; it must not disturb that of the bridge. */
    public boolean isTest() {
        return node.startsWith("test");
    }

    /** The settings of the bridge. */
    public Table settings() {
        return settings;
    }

    void change(Table newSettings) {
        settings = newSettings;
        reconnectInterval = newSettings.duration("reconnect_interval");
    }

    Duration reconnectInterval() {
        return reconnectInterval;
    }

    boolean forwardsBridged() {
        return settings.flag("forward_bridged");
    }

    /** How long the other side may take to answer. */
    public Duration timeout() {
        return timeout;
    }

    /** How long so many bytes take at {@code min_bytes_per_second}. A wait for the response to them is that much longer. */
    public Duration transferTime(long bytes) {
        return Duration.ofMillis(1000 * bytes / settings.size("min_bytes_per_second"));
    }

    /** That of the plug-in and that of the bridge. */
    public String name() {
        return plugin + "/" + settings.text("name");
    }

    /** Whether the plug-in is one of egress. */
    public boolean isEgress() {
        return plugin.contains("-egress-");
    }

    /** How the plug-in wants its bridges to work. */
    public BridgeOptions options() {
        return options;
    }

    /** Sets the filters of a link's outgoing queue, which must be within those of its routes. */
    public void setFilters(Set<String> filters) {
        if (feed instanceof DynamicFeed dynamic) {
            dynamic.setFilters(filters);
        }
    }

    /** See {@link DynamicFeed#filtersApplied}. */
    public CompletionStage<Void> filtersApplied() {
        return feed instanceof DynamicFeed dynamic ? dynamic.filtersApplied() : CompletableFuture.completedFuture(null);
    }

    /** What it calls itself there, as RMQTT does: {@code prefix:name:egress:node}. The node is 0 if any node of a cluster may run it. */
    public String clientName(String prefixKey) {
        return (settings.has(prefixKey) ? settings.text(prefixKey) + ":" : "")
                + settings.text("name")
                + (isEgress() ? ":egress:" : ":ingress:")
                + node;
    }

    void setNode(long id) {
        node = Long.toString(id);
    }

    /** The file of a name: beside the configuration, or else in the working folder. Null for an empty name. */
    public Path file(String name) {
        return ConfigFile.beside(context.getProperty("rmqtt.config.file"), name);
    }

    /** TLS with {@code client_cert} and {@code client_key}, and the authorities of the JDK and of the file of a key. */
    public SSLContext tls(String authoritiesKey) {
        KeyMaterial own = settings.has("client_cert")
                ? KeyMaterial.read(
                        file(settings.text("client_cert")),
                        file(settings.text(settings.has("client_key") ? "client_key" : "client_cert")),
                        settings.text("client_key_password"))
                : null;
        return ClientTls.contextWithPublicRoots(file(settings.text(authoritiesKey)), own);
    }

    /**
     * Explains why a plaintext connection got no usable answer, if the server speaks TLS. Call it from {@link Link#open}; it blocks.
     *
     * @param remedy how to turn TLS on
     * @throws IOException if the server speaks TLS
     */
    public void checkForTls(int defaultPort, String remedy) throws IOException {
        checkForTls(ServerUrl.of(settings), defaultPort, remedy);
    }

    /** The same for one of several servers. */
    public void checkForTls(ServerUrl server, int defaultPort, String remedy) throws IOException {
        if (tlsProbe.speaksTls(server, defaultPort)) {
            throw new IOException("the server seems to expect TLS; " + remedy);
        }
    }

    /** The largest message or response that a link accepts from its server: an eighth of the heap. */
    public static int maxFrameBytes() {
        return (int) Math.min(1 << 30, Runtime.getRuntime().maxMemory() / 8);
    }

    /** The way in of the connection that is being opened or is open; take it once for each. */
    public Inlet inlet() {
        return inlet;
    }

    void renewInlet() {
        inlet.close();
        inlet = new Inlet(this);
    }

    /** For outgoing dead letters and for retries. It outlives a connection, whose end would leave their outcome unknown. Bridge thread only. */
    Inlet deadLetterInlet() {
        if (deadLetterInlet.hasFailed()) {
            deadLetterInlet.close();
            deadLetterInlet = new Inlet(this);
        }
        return deadLetterInlet;
    }

    void closeInlets() {
        inlet.close();
        deadLetterInlet.close();
    }

    void setFeed(Feed newFeed) {
        feed = newFeed;
    }

    /** Null if each node consumes, and no message goes out. */
    Feed feed() {
        return feed;
    }

    void setDeadLetters(Feed store) {
        deadLetters = store;
    }

    Feed deadLetters() {
        return deadLetters;
    }

    Optional<Message> newest() {
        return feed == null ? Optional.empty() : feed.newest();
    }

    /** The state that is stored with the bridge's queue; empty if it has none, or if this node does not read it. */
    public Optional<FeedState> state() {
        Feed holder = feed == null ? stateFeed : feed;
        return holder == null ? Optional.empty() : holder.state();
    }

    /** Gives a bridge without a queue a feed that only holds its state on this node. */
    void openStateFeed() {
        stateFeed = runtime.feed(
                new FeedSettings(name(), Set.of(), Set.of(), 1, 1, 1, Duration.ofDays(7), true),
                Feed.Batch::acknowledge);
    }

    /** Null unless {@link #openStateFeed} was called. */
    Feed stateFeed() {
        return stateFeed;
    }

    /** The outgoing queue. */
    public Feed.Queue queue() {
        return feed == null ? Feed.Queue.NONE : feed.queue();
    }

    /**
     * When the oldest queued message was published that the server has neither accepted nor rejected; {@link Long#MAX_VALUE} if there is none.
     * It lags like {@link #queue}. Call it only on the thread that calls the link.
     */
    public long oldestPendingMillis() {
        return oldestPending.getAsLong();
    }

    void setOldestPending(LongSupplier millis) {
        oldestPending = millis;
    }

    /** Adds the retained messages of some routes' filters to the outgoing queue. */
    public void addRetained(Set<String> filters) {
        if (feed != null) {
            feed.addRetained(filters);
        }
    }

    /** Publishes a retained message about the bridge on this broker. The bridge itself does not forward it. */
    public void publishState(String topic, byte[] payload) {
        if (feed != null && !feed.isHere()) {
            // it would replace the state from the node that has taken over
            return;
        }
        Origin origin = new Origin(Origin.Kind.SYSTEM, runtime.nodeId(), name(), null, null);
        runtime.publish(trail.mark(new Message(
                topic, payload, QoS.AT_LEAST_ONCE, true, MessageProperties.NONE, origin, BrokerTime.millis())));
    }

    /** The broker's retained message of a topic. */
    public Optional<Message> retained(String topic) {
        return Topics.isValidName(topic)
                ? runtime.retained(topic, 0, 1).stream().findFirst()
                : Optional.empty();
    }

    /** Whether this broker also exchanges messages without adding to their {@link Trail}, as a link between sites does. */
    public boolean hasUnmarkedPath() {
        return BridgePlugin.hasUnmarkedPath();
    }

    /** Whether {@code rmqtt-bridge-origin} keeps the messages of other bridges away from this one. */
    public boolean skipsBridged() {
        return BridgeOrigin.isRunning() && !forwardsBridged();
    }

    /** How many messages have not been passed on because they had been here before. */
    public long looped() {
        return meters.counters().get("looped");
    }

    /** The id of the Raft cluster whose nodes take turns at this bridge; empty if the queue is this node's own. Blocks briefly. */
    public String sharedCluster() throws InterruptedException, ExecutionException {
        if (settings.flag("on_every_node")) {
            return "";
        }
        ClusterView cluster = runtime.cluster().toCompletableFuture().get();
        return cluster.logState().equals(Broadcast.STATE) ? "" : cluster.clusterId();
    }

    /** The data directory of this node. */
    public Path dataDir() {
        return Host.dataDirectory(context);
    }

    /** The link may take more now. */
    public void wake() {
        wake.run();
    }

    /** Says something of single messages to operators. */
    public void complain(String words) {
        meters.complain(Words.line(words));
    }

    /** Counts a message that the link has sent again on its own. */
    public void repeated() {
        meters.add(Meters.Count.REPEATED, 1);
    }

    /** Counts messages that a link had no room for. */
    public void dropped(long count) {
        meters.add(Meters.Count.DROPPED, count);
    }

    BrokerRuntime runtime() {
        return runtime;
    }

    Meters meters() {
        return meters;
    }

    Trail trail() {
        return trail;
    }
}
