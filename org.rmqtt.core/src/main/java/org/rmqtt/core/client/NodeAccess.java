package org.rmqtt.core.client;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.rmqtt.api.access.AccessControl;
import org.rmqtt.api.broker.RouteView;
import org.rmqtt.api.connection.ConnectionInfo;
import org.rmqtt.api.connection.ConnectionPolicy;
import org.rmqtt.api.connection.ListenerInfo;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.Verdict;
import org.rmqtt.api.tenant.TenantDecision;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.metrics.Counters;
import org.rmqtt.core.plugin.Hooks;

/** Access control as far as it concerns all connections of the node. Any thread. */
public final class NodeAccess implements AccessControl {
    private static final int STEP = 512;
    private static final int LINES_A_SECOND = 10;

    /** Kept verdicts may take one of so many parts of the heap. */
    private static final int HEAP_PARTS = 32;

    private final Hooks hooks;
    private final List<LoopConnections> loops;
    private final Function<String, CompletionStage<List<RouteView>>> subscriptions;
    private final KeptVerdicts.Room room;
    private final AtomicInteger lines = new AtomicInteger();
    private final BannedLinkAttempts bannedLinkAttempts = new BannedLinkAttempts();

    /** For the connections of these loops; the function gives the subscriptions of a client id. */
    public NodeAccess(
            Environment env,
            Hooks hooks,
            Counters counters,
            List<LoopConnections> loops,
            Function<String, CompletionStage<List<RouteView>>> subscriptions) {
        this.hooks = hooks;
        this.loops = loops;
        this.subscriptions = subscriptions;
        int bytes = (int) Math.min(Integer.MAX_VALUE, env.maxHeapBytes() / HEAP_PARTS);
        room = new KeptVerdicts.Room(env, new Semaphore(bytes), () -> counters.add(Counter.VERDICT_DISPLACED));
        hooks.whenAccessChanges(() -> forEach(client -> client.review().look()));
    }

    Authorization authorization(SessionLoop loop, ClientInfo client) {
        return new Authorization(hooks, room, loop, client);
    }

    BannedLinkAttempts bannedLinkAttempts() {
        return bannedLinkAttempts;
    }

    CompletionStage<List<RouteView>> subscriptions(String clientId) {
        try {
            return subscriptions.apply(clientId);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Whether the log may have another refusal in this second. */
    boolean mayLog(SessionLoop loop) {
        int line = lines.incrementAndGet();
        if (line == 1) {
            loop.schedule(() -> lines.set(0), 1, TimeUnit.SECONDS);
        }
        return line <= LINES_A_SECOND;
    }

    /** Some at a time, so that traffic goes on in between. */
    private CompletionStage<Void> forEach(Consumer<ClientConnection> action) {
        List<CompletableFuture<Void>> all = new ArrayList<>();
        for (LoopConnections connections : loops) {
            CompletableFuture<Void> done = new CompletableFuture<>();
            SessionLoop loop = connections.context().loop();
            loop.execute(() -> step(loop, connections.all().iterator(), action, done));
            all.add(done);
        }
        return CompletableFuture.allOf(all.toArray(CompletableFuture[]::new));
    }

    private static void step(
            SessionLoop loop,
            Iterator<ClientConnection> left,
            Consumer<ClientConnection> action,
            CompletableFuture<Void> done) {
        for (int i = 0; i < STEP && left.hasNext(); i++) {
            action.accept(left.next());
        }
        if (left.hasNext()) {
            loop.afterInput(() -> step(loop, left, action, done));
        } else {
            done.complete(null);
        }
    }

    @Override
    public CompletionStage<Verdict.Known> explain(
            ClientInfo client, Authorizer.Action action, String topic, QoS qos, boolean retain) {
        SessionLoop loop = loops.get(0).context().loop();
        CompletableFuture<Permission> answer = new CompletableFuture<>();
        loop.execute(() -> {
            TopicPreview preview = action == Authorizer.Action.PUBLISH
                    ? TopicPreview.ofPublish(hooks, client, topic)
                    : TopicPreview.ofSubscribe(hooks, client, topic);
            Authorization authorization = authorization(loop, client);
            // a closed one caches no verdict, whose memory nobody would release
            authorization.close();
            Permission now = preview.refusal() != null
                    ? Permission.of(false, preview.refusal(), false, true)
                    : authorization.ask(
                            new Authorization.Request(action, preview.topic(), qos, retain), answer::complete);
            if (now != null) {
                answer.complete(now);
            }
        });
        return answer.thenApply(Permission::verdict);
    }

    @Override
    public CompletionStage<TenantDecision> tenantOf(ClientInfo client) {
        return CompletableFuture.supplyAsync(
                () -> hooks.tenantOf(client, true), loops.get(0).context().loop()::execute);
    }

    @Override
    public CompletionStage<Void> disconnect(Predicate<ClientInfo> wanted, String why) {
        return forEach(wanted, client -> client.expel(ReasonCode.ADMINISTRATIVE_ACTION, why));
    }

    @Override
    public CompletionStage<Void> redirect(Predicate<ClientInfo> wanted, String serverReference) {
        return forEach(wanted, client -> client.disconnects().redirect(serverReference));
    }

    private CompletionStage<Void> forEach(Predicate<ClientInfo> wanted, Consumer<ClientConnection> action) {
        return forEach(client -> {
            if (client.isOpen() && !client.connection().info().isInner() && wanted.test(client.client())) {
                action.accept(client);
            }
        });
    }

    @Override
    public Optional<String> warning(ListenerInfo listener) {
        InetSocketAddress bound = listener.boundAddress();
        if (bound == null || bound.getAddress().isLoopbackAddress() || !listener.admitsAnybody()) {
            return Optional.empty();
        }
        // RFC 5737 keeps this address for examples, so no rule is about it
        InetSocketAddress elsewhere = new InetSocketAddress("192.0.2.1", 0);
        ClientInfo stranger = new ClientInfo(
                "stranger",
                null,
                MqttVersion.V5,
                false,
                new ConnectionInfo(listener.name(), elsewhere, bound, null, ConnectionPolicy.DEFAULT));
        AuthDecision login =
                new AuthenticationChain(hooks, stranger).review(null).decision();
        if (ConnectAuthorization.review(hooks, stranger, login) instanceof AuthDecision.Deny
                || Authorization.stance(hooks, stranger, Authorizer.Action.PUBLISH) == Authorizer.Stance.DENIES) {
            return Optional.empty();
        }
        return Optional.of("anyone who can reach port " + bound.getPort()
                + " can publish without credentials; to prevent this, set listener." + listener.name()
                + ".allow_anonymous = false");
    }

    @Override
    public void dismiss(String bundle) {
        hooks.dismiss(bundle);
    }

    @Override
    public Set<String> awaitedBundles() {
        return hooks.awaitedBundles();
    }
}
