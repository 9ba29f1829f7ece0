package org.rmqtt.core.client;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.rmqtt.api.broker.RouteView;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.session.RewrittenFilters;
import org.rmqtt.core.session.Session;

/** Asks whether a client may have the subscriptions of its session, one after the other. Confined to the connection's loop. */
final class SubscriptionCheck {
    static final Refusal UNAVAILABLE = new Refusal(
            ReasonCode.SERVER_UNAVAILABLE, "authorization of the session's subscriptions is temporarily unavailable");

    private static final int STEP = 256;

    private final ClientConnection client;
    private final Consumer<SubscriptionCheck> then;
    private final List<String> allowed = new ArrayList<>();
    private final List<String> allowedTexts = new ArrayList<>();
    private final Map<RouteView, Permission> denied = new LinkedHashMap<>();
    private final List<String> notes = new ArrayList<>(0);
    private Iterator<RouteView> left;
    private boolean isCertain = true;

    private SubscriptionCheck(ClientConnection client, Consumer<SubscriptionCheck> then) {
        this.client = client;
        this.then = then;
    }

    /** Begins; nothing follows if the connection ends meanwhile. */
    static void run(ClientConnection client, Consumer<SubscriptionCheck> then) {
        SubscriptionCheck check = new SubscriptionCheck(client, then);
        PluginAnswers.on(
                client.connection().loop(), client.nodeAccess().subscriptions(client.name()), check::begin, failure -> {
                    check.isCertain = false;
                    check.begin(List.of());
                });
    }

    /** The same for the subscriptions of a session that another node has. */
    static void run(ClientConnection client, List<RouteView> subscriptions, Consumer<SubscriptionCheck> then) {
        new SubscriptionCheck(client, then).begin(subscriptions);
    }

    private void begin(List<RouteView> subscriptions) {
        left = subscriptions.iterator();
        proceed();
    }

    private void proceed() {
        if (!client.isOpen()) {
            return;
        }
        for (int i = 0; i < STEP; i++) {
            if (!left.hasNext()) {
                then.accept(this);
                return;
            }
            RouteView next = left.next();
            if (RewrittenFilters.isNote(next.text())) {
                notes.add(next.text());
                continue;
            }
            Permission permission = client.authorization().decide(request(next), later -> {
                take(next, later);
                proceed();
            });
            if (permission == null) {
                return;
            }
            take(next, permission);
        }
        client.connection().loop().afterInput(this::proceed);
    }

    /** The filters that the client may keep, as subscribed. */
    List<String> allowedTexts() {
        return allowedTexts;
    }

    private Authorization.Request request(RouteView subscription) {
        return new Authorization.Request(
                Authorizer.Action.SUBSCRIBE,
                client.authorization().local(subscription.filter()),
                subscription.options().qos(),
                false);
    }

    private void take(RouteView subscription, Permission permission) {
        isCertain &= permission.isCertain();
        if (permission.allowed() || !permission.isCertain()) {
            allowed.add(subscription.filter());
            allowedTexts.add(subscription.text());
        } else {
            denied.put(subscription, permission);
        }
    }

    /** Whether there was an answer for each. */
    boolean isCertain() {
        return isCertain;
    }

    /** Whether the rules allow all. One to a reserved topic does not count: delivery never crosses a tenant's boundary. */
    boolean allowsAll() {
        // an authorizer that filters messages accepts any subscription, so the filter is tested like a topic
        Predicate<String> readable = client.authorization().readable();
        return denied.values().stream().allMatch(Permission.RESERVED::equals)
                && (readable == null || allowed.stream().allMatch(readable));
    }

    /** How many there were. */
    int count() {
        return allowed.size() + denied.size() + notes.size();
    }

    /** Ends those that are denied; what they have brought is not sent any more. The session is attached. */
    void enforce() {
        Session session = client.session();
        for (String note : notes) {
            session.rewritten().read(note);
            session.outbound().readNote(note);
        }
        denied.forEach((subscription, permission) -> {
            client.denied(request(subscription), permission);
            client.context().counters().add(Counter.SUBSCRIPTION_REVOKED);
            // a grant is applied to each message, and other subscriptions may have brought some that are within it
            Runnable gone = permission.equals(LinkGuard.OUTSIDE_GRANT)
                    ? () -> {}
                    : session.outbound().withhold(subscription.filter());
            Subscribing.unsubscribe(session, subscription.text()).thenAccept(existed -> {
                if (existed) {
                    gone.run();
                } else {
                    client.review().later();
                }
            });
        });
        allowed.forEach(session.outbound()::allow);
    }
}
