package org.rmqtt.embedded;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.connection.ConnectionGate;
import org.rmqtt.core.broker.PlainBroker;
import org.rmqtt.embedded.spi.PluginHost;
import org.rmqtt.session.storage.disk.DiskFolder;
import org.rmqtt.session.storage.disk.DiskJournal;
import org.rmqtt.topic.tree.TopicTrees;
import org.rmqtt.transport.listener.PlainListener;

/**
 * A broker in this process. Any number may run side by side. Thread-safe.
 *
 * <pre>{@code
 * try (var broker = Rmqtt.start()) {
 *     connectSomeClientTo(broker.uri());
 * }
 * }</pre>
 */
public final class Rmqtt implements AutoCloseable {
    /** Held, or its level would be forgotten with it. */
    private static final Logger LOG = Logger.getLogger("org.rmqtt");

    /** What waits for the disk may take one of so many parts of the heap. */
    private static final int WAITING_PART = 16;

    private static final String SESSION_STORAGE = "rmqtt-session-storage";

    static {
        if (LOG.getLevel() == null) {
            LOG.setLevel(Level.WARNING);
        }
    }

    private final PlainBroker broker;
    private final DiskJournal journal;

    /** Null without shipped plug-ins. */
    private final PluginHost pluginHost;

    private final Map<String, PlainListener> listeners = new LinkedHashMap<>();
    private final Map<String, InetSocketAddress> addresses = new HashMap<>();
    private final AtomicBoolean isClosed = new AtomicBoolean();

    /** What a broker is to be; it can start several. */
    public static final class Builder {
        private final Map<String, Map<String, Object>> listeners = new LinkedHashMap<>();
        private final List<Object> plugins = new ArrayList<>();
        private final Map<String, String> shipped = new HashMap<>();
        private Path folder;
        private Path dataDirectory;
        private int loops = 1;

        private Builder() {
            listener("tcp", Map.of());
        }

        /** The port of the tcp listener, on loopback. */
        public Builder port(int port) {
            return listener("tcp", Map.of("addr", "127.0.0.1:" + port));
        }

        /**
         * Adds a listener, or sets keys of one. Unless they say otherwise it has a free port of loopback, admits anonymous
         * clients only from this machine, and lets messages wait for ever. With an {@code rmqtt-auth-*} {@linkplain #plugin plug-in},
         * {@code allow_anonymous} defaults to false.
         *
         * @param kind {@code tcp}, {@code tls}, {@code ws} or {@code wss}
         * @param keys those of a listener in {@code rmqtt.toml}, such as {@code addr}, {@code cert} or {@code max_inflight}
         */
        public Builder listener(String kind, Map<String, ?> keys) {
            if (!List.of("tcp", "tls", "ws", "wss").contains(kind)) {
                throw new IllegalArgumentException("the listener type must be tcp, tls, ws or wss, not " + kind);
            }
            listeners
                    .computeIfAbsent(
                            kind,
                            any -> new HashMap<>(
                                    Map.of("kind", kind, "addr", "127.0.0.1:0", "message_expiry_interval", "0")))
                    .putAll(keys);
            return this;
        }

        /**
         * Adds an {@code Authenticator}, {@code Authorizer}, {@code Gatekeeper}, {@code PublishInterceptor}, {@code FilterInterceptor},
         * {@code AutoSubscriber}, {@code Addressing} or {@code BrokerListener}, or several in one. The earlier one is asked first.
         */
        public Builder with(Object plugin) {
            plugins.add(Objects.requireNonNull(plugin));
            return this;
        }

        /**
         * Runs a shipped plug-in, which requires the artifact {@code rmqtt-embedded-plugins}. Objects given to {@link #with} are
         * called before shipped plug-ins.
         *
         * @param name for example {@code rmqtt-acl}
         * @param toml the content of the plug-in's configuration file; empty for its defaults
         */
        public Builder plugin(String name, String toml) {
            shipped.put(Objects.requireNonNull(name), Objects.requireNonNull(toml));
            return this;
        }

        /** Where shipped plug-ins store their files. The default is a temporary directory that {@link Rmqtt#close} deletes. */
        public Builder dataDirectory(Path directory) {
            dataDirectory = directory;
            return this;
        }

        /** Keeps sessions and retained messages in a folder, and goes on with what is there; else nothing is written anywhere. */
        public Builder storage(Path sessions) {
            folder = sessions;
            return this;
        }

        /** How many threads serve clients: one unless this says so, 0 for one for each processor. */
        public Builder loops(int count) {
            loops = count;
            return this;
        }

        /**
         * Returns when clients can connect. Nothing is left running if it throws.
         *
         * @throws IllegalArgumentException if a key or a plug-in is wrong
         * @throws IllegalStateException if an address cannot be bound, a certificate cannot be read or a plug-in fails to start
         * @throws UncheckedIOException if the storage cannot be used
         */
        public Rmqtt start() {
            if (shipped.containsKey(SESSION_STORAGE) && (folder != null || dataDirectory == null)) {
                throw new IllegalArgumentException(
                        SESSION_STORAGE + " requires dataDirectory(...), and cannot be combined with storage(...)");
            }
            return new Rmqtt(this);
        }
    }

    private Rmqtt(Builder wanted) {
        Path folder = wanted.folder;
        pluginHost = wanted.shipped.isEmpty() ? null : loadPluginHost();
        boolean authenticates = wanted.shipped.keySet().stream().anyMatch(name -> name.startsWith("rmqtt-auth-"));
        broker = new PlainBroker(wanted.loops, new TopicTrees());
        journal = folder == null
                ? null
                : new DiskJournal(
                        () -> new DiskFolder(folder, 0), Runtime.getRuntime().maxMemory() / WAITING_PART, 0);
        try {
            wanted.plugins.forEach(broker::add);
            if (journal != null) {
                broker.restoreClock(folder);
                broker.recover(journal);
            } else if (pluginHost != null && wanted.dataDirectory != null) {
                broker.restoreClock(wanted.dataDirectory);
            }
            if (pluginHost != null) {
                pluginHost.start(broker.services(), wanted.shipped, wanted.dataDirectory);
            }
            ConnectionGate gate = broker.begin();
            wanted.listeners.forEach((kind, given) -> {
                Map<String, Object> keys = new HashMap<>(given);
                keys.putIfAbsent("allow_anonymous", authenticates ? "false" : "local");
                listeners.put(kind, new PlainListener(kind, keys, broker.loops(), gate));
                addresses.put(kind, listeners.get(kind).address());
            });
        } catch (IOException e) {
            close();
            throw new UncheckedIOException(e.getMessage(), e);
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    private static PluginHost loadPluginHost() {
        return ServiceLoader.load(PluginHost.class, Rmqtt.class.getClassLoader())
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(
                        "shipped plug-ins require org.rmqtt:rmqtt-embedded-plugins on the class path"));
    }

    /** Starts one on a free port of loopback. */
    public static Rmqtt start() {
        return builder().start();
    }

    /** Starts one on a port of loopback. */
    public static Rmqtt start(int port) {
        return builder().port(port).start();
    }

    /** For anything else. */
    public static Builder builder() {
        return new Builder();
    }

    /** The port of the tcp listener. */
    public int port() {
        return port("tcp");
    }

    /** The port of a listener. */
    public int port(String kind) {
        return address(kind).getPort();
    }

    /** Where a client of this machine finds the tcp listener, such as {@code tcp://127.0.0.1:40123}. */
    public String uri() {
        InetAddress bound = address("tcp").getAddress();
        String host = bound.isAnyLocalAddress() ? "127.0.0.1" : bound.getHostAddress();
        return "tcp://" + (host.contains(":") ? "[" + host + "]" : host) + ":" + port();
    }

    private InetSocketAddress address(String kind) {
        return Optional.ofNullable(addresses.get(kind))
                .orElseThrow(() -> new IllegalArgumentException("there is no " + kind + " listener"));
    }

    /** Publishes, subscribes, lists and kicks from inside. */
    public BrokerRuntime runtime() {
        return broker.runtime();
    }

    /** Disconnects all clients and frees ports, threads and folder; not from a plug-in's call. */
    @Override
    public void close() {
        if (isClosed.compareAndSet(false, true)) {
            try (journal;
                    broker;
                    pluginHost) {
                broker.beginShutdown();
                listeners.values().forEach(PlainListener::close);
            } catch (IOException e) {
                throw new UncheckedIOException(e.getMessage(), e);
            }
        }
    }
}
