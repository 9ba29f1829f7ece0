package org.rmqtt.core.client;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.mqtt.SubscriptionOptions;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.api.packet.Subscribe;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.api.tenant.Tenant;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.session.Session;

/**
 * Subscriptions that an operator or a plug-in makes and removes for a client. They raise the same events and pass the same
 * interceptors as the client's own. Authorisers are asked at once if the client is connected, and else when it resumes its session.
 * Any thread may call.
 */
public final class OperatorSubscriptions {
    private OperatorSubscriptions() {}

    /** Completes with the reason code of a SUBACK. */
    public static CompletionStage<ReasonCode> subscribe(Session session, String asked, QoS qos) {
        return onLoop(session, () -> {
            session.context().counters().add(Counter.SUBSCRIBE);
            session.context()
                    .clientEvents()
                    .subscribeReceived(
                            session.knownClient(), List.of(new Subscribe.Entry(asked, SubscriptionOptions.of(qos))));
            return routed(session, asked)
                    .map(filter -> authorize(session, filter, qos)
                            .thenCompose(isAllowed -> isAllowed
                                    ? Subscribing.subscribe(session, filter, qos)
                                    : CompletableFuture.completedFuture(ReasonCode.NOT_AUTHORIZED)))
                    .orElseGet(() -> CompletableFuture.completedFuture(ReasonCode.TOPIC_FILTER_INVALID));
        });
    }

    /** Completes with whether there was such a subscription. The filter may be the one that was asked for, or the rewritten one. */
    public static CompletionStage<Boolean> unsubscribe(Session session, String asked) {
        return onLoop(session, () -> {
            session.context().counters().add(Counter.UNSUBSCRIBE);
            session.context().clientEvents().unsubscribeReceived(session.knownClient(), List.of(asked));
            String rewritten = routed(session, asked).map(TopicFilter::text).orElse(asked);
            return Subscribing.unsubscribe(session, asked)
                    .thenCompose(existed -> existed || rewritten.equals(asked)
                            ? CompletableFuture.completedFuture(existed)
                            : Subscribing.unsubscribe(session, rewritten));
        });
    }

    private static <T> CompletionStage<T> onLoop(Session session, Supplier<CompletionStage<T>> task) {
        return CompletableFuture.supplyAsync(task, session.loop()::execute).thenCompose(result -> result);
    }

    /** A filter as the routing table has it. For a tenant's session, an operator may give the local or the mounted form. */
    private static Optional<TopicFilter> routed(Session session, String asked) {
        Tenant tenant = session.tenant();
        String local = tenant == null
                ? asked
                : TopicFilter.parse(asked)
                        .map(tenant::local)
                        .map(TopicFilter::text)
                        .orElse(asked);
        return Optional.ofNullable(session.context()
                        .services()
                        .hooks()
                        .rewriteFilter(Tenant.localView(session.knownClient()), local))
                .flatMap(TopicFilter::parse)
                .map(filter -> TenantBoundary.mount(tenant, filter));
    }

    private static CompletionStage<Boolean> authorize(Session session, TopicFilter filter, QoS qos) {
        if (!(session.connection() instanceof ClientConnection client)) {
            return CompletableFuture.completedFuture(true);
        }
        Authorization.Request request = new Authorization.Request(
                Authorizer.Action.SUBSCRIBE, client.authorization().local(filter.filter()), qos, false);
        CompletableFuture<Permission> answer = new CompletableFuture<>();
        Permission known = client.authorization().decide(request, answer::complete);
        if (known != null) {
            answer.complete(known);
        }
        return answer.thenApply(permission -> {
            if (!permission.allowed()) {
                client.context().counters().add(Counter.SUBSCRIBE_AUTH_ERROR);
                client.denied(request, permission);
            }
            return permission.allowed();
        });
    }
}
