package org.rmqtt.bridge.pulsar;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pulsar.client.api.AuthenticationFactory;
import org.apache.pulsar.client.api.ClientBuilder;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.client.api.SizeUnit;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.http.HostAlias;
import org.rmqtt.bridge.Inlet;
import org.rmqtt.bridge.Link;
import org.rmqtt.bridge.Site;
import org.rmqtt.bridge.settings.ServerUrl;

/** A client of Pulsar, which connects again and sends again by itself. */
abstract class PulsarLink implements Link {
    static final String LOST = "connection lost";

    // Pulsar's defaults
    private static final int KEEP_ALIVE_SECONDS = 30;
    private static final int MAX_MESSAGE_BYTES = 5 << 20;

    /** How many connects share the timeout at most. */
    private static final int MAX_ATTEMPTS = 4;

    final Site site;
    PulsarClient client;
    Inlet inlet;

    PulsarLink(Site site) {
        this.site = site;
    }

    /** A topic that this bridge has a right to ask about. */
    abstract String someTopic();

    @Override
    public void open() throws Exception {
        Table settings = site.settings();
        int millis = (int) site.timeout().toMillis();
        inlet = site.inlet();
        ClientBuilder builder = PulsarClient.builder()
                .serviceUrl(serviceUrl(settings.text("servers")))
                .ioThreads(1)
                .listenerThreads(1)
                .operationTimeout(millis, TimeUnit.MILLISECONDS)
                // the client tries the addresses of a name one after the other, and all must fit in the timeout
                .connectionTimeout(millis / attempts(ServerUrl.of(settings).host()), TimeUnit.MILLISECONDS)
                .maxBackoffInterval(
                        Math.max(100, settings.duration("reconnect_interval").toMillis()), TimeUnit.MILLISECONDS)
                .allowTlsInsecureConnection(settings.flag("allow_insecure_connection"))
                .enableTlsHostnameVerification(settings.flag("tls_hostname_verification_enabled"));
        // the window bounds what goes out, and a producer that is full would let later messages overtake
        builder.memoryLimit(site.isEgress() ? 0 : 32, SizeUnit.MEGA_BYTES);
        if (settings.has("min_bytes_per_second")) {
            // a ping waits behind a message; only on request, because this also delays the failover from a dead broker
            builder.keepAliveInterval(
                    KEEP_ALIVE_SECONDS
                            + (int) site.transferTime(MAX_MESSAGE_BYTES).toSeconds(),
                    TimeUnit.SECONDS);
        }
        if (settings.has("cert_chain_file")) {
            builder.tlsTrustCertsFilePath(
                    site.file(settings.text("cert_chain_file")).toString());
        }
        switch (settings.text("auth.name")) {
            case "token" -> builder.authentication(AuthenticationFactory.token(settings.text("auth.data")));
            case "oauth2" ->
                builder.authentication(
                        "org.apache.pulsar.client.impl.auth.oauth2.AuthenticationOAuth2",
                        oauth(settings.text("auth.data")));
            default -> {}
        }
        client = builder.build();
        try {
            await(client.getPartitionsForTopic(someTopic(), false)
                    .exceptionallyCompose(failure -> isMissing(failure)
                            ? CompletableFuture.completedFuture(List.of())
                            : CompletableFuture.failedFuture(failure)));
        } catch (ExecutionException | TimeoutException e) {
            String scheme = ServerUrl.of(settings).scheme();
            if (scheme.matches("pulsar|http")) {
                site.checkForTls(scheme.equals("http") ? 80 : 6650, "use pulsar+ssl:// or https://");
            }
            throw e;
        }
    }

    /** The client takes a scheme in lower case only, and no host name with an underscore, so such a name is replaced by its addresses. */
    static String serviceUrl(String servers) throws UnknownHostException {
        String[] parts = servers.strip().split("://", 2);
        StringJoiner hosts = new StringJoiner(",", parts[0].toLowerCase(Locale.ROOT) + "://", "");
        for (String server : parts[1].split("\\s*[,;]\\s*")) {
            String host = ServerUrl.parse(server).orElseThrow().host();
            if (HostAlias.isNeeded(host.replaceFirst("\\.$", ""))) {
                for (InetAddress address : InetAddress.getAllByName(host)) {
                    hosts.add(server.replace(host, HostAlias.literal(address)));
                }
            } else {
                hosts.add(server);
            }
        }
        return hosts.toString();
    }

    private static int attempts(String host) {
        try {
            return Math.min(MAX_ATTEMPTS, InetAddress.getAllByName(host).length);
        } catch (UnknownHostException e) {
            // the client reports it
            return 1;
        }
    }

    /** RMQTT's names as the Java client has them. */
    private static String oauth(String data) {
        return data.replace("\"issuer_url\"", "\"issuerUrl\"").replace("\"credentials_url\"", "\"privateKey\"");
    }

    <T> T await(CompletableFuture<T> future) throws InterruptedException, ExecutionException, TimeoutException {
        return future.get(site.timeout().plusSeconds(1).toMillis(), TimeUnit.MILLISECONDS);
    }

    static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException || failure instanceof ExecutionException
                ? cause(failure.getCause())
                : failure;
    }

    /** Whether the server has answered, but has no such topic for this bridge. */
    static boolean isMissing(Throwable failure) {
        Throwable cause = cause(failure);
        return cause instanceof PulsarClientException.TopicDoesNotExistException
                || cause instanceof PulsarClientException.NotFoundException
                || cause instanceof PulsarClientException.InvalidTopicNameException
                || cause instanceof PulsarClientException.AuthorizationException;
    }

    @Override
    public void close() throws Exception {
        PulsarClient ending = client;
        client = null;
        if (ending != null) {
            try {
                ending.closeAsync().get(1, TimeUnit.SECONDS);
            } catch (ExecutionException | TimeoutException e) {
                ending.shutdown();
            }
        }
    }
}
