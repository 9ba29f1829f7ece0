package org.rmqtt.bridge.nats;

import io.nats.client.Connection;
import io.nats.client.ConnectionListener;
import io.nats.client.ErrorListener;
import io.nats.client.JetStreamOptions;
import io.nats.client.JetStreamSubscription;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.impl.NoOpStatistics;
import io.nats.client.impl.SafePort;
import io.nats.client.support.Status;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.http.HostAlias;
import org.rmqtt.bridge.Inlet;
import org.rmqtt.bridge.Link;
import org.rmqtt.bridge.Site;
import org.rmqtt.bridge.Words;
import org.rmqtt.bridge.settings.ServerUrl;

/** A connection that the library does not make again: it would send newer messages before those that were lost. */
abstract class NatsLink implements Link, ErrorListener {
    private static final int MOST_DISCOVERED = 64;
    private static final long CHECK_MILLIS = 200;

    final Site site;
    volatile Connection connection;
    volatile Inlet inlet;
    /** What the server or the library has said last on this connection. */
    volatile String said = "";

    private volatile long readNanos;
    private List<String> discovered = List.of();

    /** The library does not shut them down when it is interrupted while it connects or closes. */
    private List<ExecutorService> executors = List.of();

    NatsLink(Site site) {
        this.site = site;
    }

    /** A dot for each slash and the other way round. */
    static String swap(String name) {
        return name.replace('.', '\0').replace('/', '.').replace('\0', '/');
    }

    @Override
    public void open() throws Exception {
        Table settings = site.settings();
        Inlet its = site.inlet();
        inlet = its;
        said = "";
        List<String> named = List.of(settings.text("servers").strip().split("\\s*,\\s*"));
        Options.Builder options = Options.builder()
                .servers(Stream.concat(named.stream(), discovered.stream())
                        .map(HostAlias::inUrl)
                        .toArray(String[]::new))
                .dataPortType(SafePort.class.getName())
                .maxControlLine(SafeFrames.MAX_LINE_BYTES)
                // in other modes a certificate is compared with the address, and not with the name
                .hostnameResolveMode(Options.HostnameResolveMode.HappyEyeballs)
                .connectionName(
                        site.clientName(site.isEgress() ? "producer_name_prefix" : "consumer_name_prefix") + ":0")
                .noReconnect()
                .supportUTF8Subjects()
                .connectionTimeout(settings.duration("connection_timeout"))
                .pingInterval(settings.duration("ping_interval"))
                // these two limits of the library ignore progress, so checkAlive replaces them
                .maxPingsOut(0)
                .socketWriteTimeout(Duration.ofDays(1))
                .statisticsCollector(new NoOpStatistics() {
                    @Override
                    public void registerRead(long bytes) {
                        readNanos = System.nanoTime();
                    }
                })
                .maxMessagesInOutgoingQueue(0)
                .errorListener(this)
                .connectionListener((which, event) -> {
                    if (event == ConnectionListener.Events.CLOSED) {
                        its.fail(new IOException("connection lost" + (said.isEmpty() ? "" : ": " + said)));
                    }
                });
        if (settings.flag("no_echo")) {
            options.noEcho();
        }
        if (settings.flag("retain_servers_order")) {
            options.noRandomize();
        }
        if (settings.flag("tls_first")) {
            options.tlsFirst();
        }
        if (settings.flag("tls_required")
                || settings.flag("tls_first")
                || settings.has("root_certificates")
                || settings.has("client_cert")
                || settings.text("servers").matches("(?is).*\\b(tls|wss)://.*")) {
            options.sslContext(site.tls("root_certificates"));
        }
        logIn(settings, options);
        Options built = options.build();
        executors = List.of(
                built.getExecutor(),
                built.getScheduledExecutor(),
                built.getConnectExecutor(),
                built.getCallbackExecutor());
        try {
            connection = Nats.connect(built);
        } catch (IOException e) {
            if (!settings.flag("tls_first")
                    && !said.startsWith("server error")
                    && !ServerUrl.of(settings).scheme().equals("wss")) {
                site.checkForTls(Options.DEFAULT_PORT, "set tls_first = true");
            }
            if (said.contains("SSL required by server")) {
                throw new IOException("the server seems to expect TLS; use tls:// or set tls_required = true");
            }
            throw new IOException(said.isEmpty() ? "cannot connect to any NATS server" : said);
        }
        if (!settings.flag("ignore_discovered_servers")) {
            discovered = connection.getServerInfo().getConnectURLs().stream()
                    .limit(MOST_DISCOVERED)
                    .toList();
        }
    }

    private static void logIn(Table settings, Options.Builder options) {
        if (settings.has("auth.jwt")) {
            options.authHandler(Nats.staticCredentials(
                    settings.text("auth.jwt").toCharArray(),
                    settings.text("auth.jwt_seed").toCharArray()));
        } else if (settings.has("auth.nkey")) {
            options.authHandler(
                    Nats.staticCredentials(null, settings.text("auth.nkey").toCharArray()));
        } else if (settings.has("auth.username")) {
            options.userInfo(settings.text("auth.username"), settings.text("auth.password"));
        } else if (settings.has("auth.token")) {
            options.token(settings.text("auth.token").toCharArray());
        }
    }

    /** The size of the largest message that the server has not confirmed. */
    long largestInFlight() {
        return 0;
    }

    @Override
    public String trouble() throws IOException {
        // the library skips one ping after it has received a message
        checkAlive(readNanos + 2 * site.settings().duration("ping_interval").toNanos());
        return "";
    }

    /** Fails if no byte has arrived for the timeout, counted from a given time at the earliest. */
    private void checkAlive(long sinceNanos) throws IOException {
        long now = System.nanoTime();
        long excess =
                Math.min(now - sinceNanos, now - readNanos) - site.timeout().toNanos();
        if (excess > 0 && excess > site.transferTime(largestInFlight()).toNanos()) {
            throw new IOException("timeout: no response from the server for "
                    + site.settings().text("timeout"));
        }
    }

    /** Waits until the server has processed all that was sent. */
    void roundTrip(Connection to) throws IOException, InterruptedException {
        long start = System.nanoTime();
        Future<Boolean> pong = SafePort.ping(to);
        while (true) {
            try {
                if (!pong.get(CHECK_MILLIS, TimeUnit.MILLISECONDS)) {
                    throw new IOException("connection lost");
                }
                return;
            } catch (TimeoutException e) {
                checkAlive(start);
            } catch (ExecutionException | CancellationException e) {
                throw new IOException("connection lost", e);
            }
        }
    }

    JetStreamOptions jetStream() {
        return JetStreamOptions.builder()
                .requestTimeout(site.settings().duration("request_timeout"))
                .build();
    }

    @Override
    public void errorOccurred(Connection which, String error) {
        said = "server error: " + error;
        site.complain(said);
    }

    @Override
    public void exceptionOccurred(Connection which, Exception failure) {
        if (!said.startsWith("server error")) {
            said = Words.of(failure);
        }
    }

    /** The limits of a consumer may have changed; a new connection reads them. */
    @Override
    public void pullStatusWarning(Connection which, JetStreamSubscription subscription, Status status) {
        if (which == connection && String.valueOf(status.getMessage()).startsWith(Status.EXCEEDED_MAX_PREFIX)) {
            inlet.fail(new IOException("the server rejected the pull request: " + status.getMessage()));
        }
    }

    @Override
    public void close() throws InterruptedException {
        Connection ending = connection;
        connection = null;
        try {
            if (ending != null) {
                ending.close();
            }
        } finally {
            executors.forEach(ExecutorService::shutdownNow);
        }
    }
}
