package org.rmqtt.bridge;

import java.nio.file.Path;
import java.time.Duration;
import javax.net.ssl.SSLContext;
import org.osgi.framework.BundleContext;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.config.ConfigFile;
import org.rmqtt.api.tls.ClientTls;
import org.rmqtt.api.tls.KeyMaterial;
import org.rmqtt.bridge.settings.Table;

/** What a link knows of its bridge and of the broker. Thread-safe. */
public final class Site {
    private final BundleContext context;
    private final BrokerRuntime runtime;
    private final String plugin;
    private final Meters meters;
    private final Trail trail;
    private final Runnable wake;
    private final Duration timeout;
    private volatile Table settings;
    private volatile Inlet inlet;
    private volatile String node;

    Site(BundleContext context, BrokerRuntime runtime, String plugin, Table settings, Meters meters, Runnable wake) {
        this.context = context;
        this.runtime = runtime;
        this.plugin = plugin;
        this.settings = settings;
        this.meters = meters;
        this.wake = wake;
        this.timeout = settings.duration("timeout");
        this.trail = new Trail(name());
        this.node = Long.toString(runtime.nodeId());
        this.inlet = new Inlet(this);
    }

    /** The same for a connection beside that of the bridge. */
    Site forTest() {
        Site test = new Site(context, runtime, plugin, settings, meters, () -> {});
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
    }

    /** How long the other side may take to answer. */
    public Duration timeout() {
        return timeout;
    }

    /** That of the plug-in and that of the bridge. */
    public String name() {
        return plugin + "/" + settings.text("name");
    }

    /** Whether the plug-in is one of egress. */
    public boolean isEgress() {
        return plugin.contains("-egress-");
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
                        "")
                : null;
        return ClientTls.contextWithPublicRoots(file(settings.text(authoritiesKey)), own);
    }

    /** The way in of the connection that is being opened or is open; take it once for each. */
    public Inlet inlet() {
        return inlet;
    }

    void renewInlet() {
        inlet.close();
        inlet = new Inlet(this);
    }

    /** The link may take more now. */
    public void wake() {
        wake.run();
    }

    /** Says something of single messages to operators. */
    public void complain(String words) {
        meters.complain(Words.line(words));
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
