package org.rmqtt.core.client;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.mqtt.SubscriptionOptions;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.core.log.ReplyHandler;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.session.EarlierMessages;
import org.rmqtt.core.session.RetainedReplay;
import org.rmqtt.core.session.Session;
import org.rmqtt.core.session.SessionServices;
import org.rmqtt.state.Command;
import org.rmqtt.state.CommandReply;

/** What subscribing does to a session, whoever asks for it: its client or an operator. On the session's loop but for the entries. */
public final class Subscribing {
    private Subscribing() {}

    /** Subscribes a session on behalf of its client, without asking interceptors and authorisers; any thread. */
    public static CompletionStage<ReasonCode> subscribe(Session session, TopicFilter filter, QoS qos) {
        CompletableFuture<ReasonCode> done = new CompletableFuture<>();
        Command.Filter wanted = new Command.Filter(filter, SubscriptionOptions.of(qos));
        Consumer<CommandReply> then = reply -> {
            if (reply instanceof CommandReply.Subscribed subscribed) {
                CommandReply.Grant grant = subscribed.grants().get(0);
                session.setSubscriptions(subscribed.total());
                done.complete(granted(session, wanted, grant));
                replay(session, wanted, grant, subscribed.index());
            } else {
                done.complete(refusalCode(reply));
            }
        };
        session.loop().execute(() -> {
            SubscriptionReservation reservation = new SubscriptionReservation(session, List.of(wanted));
            if (reservation.isRefused(0)) {
                done.complete(ReasonCode.QUOTA_EXCEEDED);
                return;
            }
            submitSubscribe(session, List.of(wanted), false, () -> {}, reply -> {
                reservation.release();
                then.accept(reply);
            });
        });
        return done;
    }

    /** Ends a subscription on behalf of a client; completes with whether there was one. Any thread. */
    public static CompletionStage<Boolean> unsubscribe(Session session, String filter) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        Consumer<CommandReply> then = reply -> {
            if (reply instanceof CommandReply.Unsubscribed gone
                    && gone.existed().get(0)) {
                session.setSubscriptions(gone.total());
                removed(session, filter);
                done.complete(true);
            } else {
                done.complete(false);
            }
        };
        session.loop().execute(() -> submitUnsubscribe(session, List.of(filter), () -> {}, then));
        return done;
    }

    /**
     * Submits one command for some filters.
     *
     * @param everywhere whether the reply waits until every node has applied the command
     * @param applied runs at least once, on any thread, when the log is done with the command
     * @param then gets the reply on the session's loop; it may {@link #replay} before newer messages go out
     */
    static void submitSubscribe(
            Session session,
            List<Command.Filter> wanted,
            boolean everywhere,
            Runnable applied,
            Consumer<CommandReply> then) {
        SessionLoop loop = session.loop();
        SessionServices services = session.context().services();
        Command.Subscribe command = new Command.Subscribe(
                services.node(), session.clientId(), session.epoch(), session.nextCommandNumber(), wanted, everywhere);
        Runnable end = EarlierMessages.await(session);
        submit(services, command, applied, reply -> {
            Runnable next = () -> {
                then.accept(reply);
                end.run();
            };
            if (everywhere && reply instanceof CommandReply.Subscribed subscribed) {
                services.cluster().everywhere().whenApplied(subscribed.index(), loop, next);
            } else {
                loop.execute(next);
            }
        });
    }

    /** Submits one command that ends some subscriptions; {@code then} gets the reply on the session's loop. */
    static void submitUnsubscribe(
            Session session, List<String> filters, Runnable applied, Consumer<CommandReply> then) {
        SessionServices services = session.context().services();
        Command.Unsubscribe command = new Command.Unsubscribe(
                services.node(), session.clientId(), session.epoch(), session.nextCommandNumber(), filters);
        session.residence().markUnsubscribed();
        submit(services, command, applied, reply -> session.loop().execute(() -> then.accept(reply)));
    }

    private static void submit(SessionServices services, Command command, Runnable applied, ReplyHandler then) {
        services.log().submit(command, new ReplyHandler() {
            @Override
            public void onApplied() {
                applied.run();
            }

            @Override
            public void onReply(CommandReply reply) {
                then.onReply(reply);
                applied.run();
            }
        });
    }

    static ReasonCode refusalCode(CommandReply reply) {
        return reply instanceof CommandReply.Refused refused && refused.reason() == CommandReply.Reason.BUSY
                ? ReasonCode.QUOTA_EXCEEDED
                : ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR;
    }

    static ReasonCode granted(Session session, Command.Filter filter, CommandReply.Grant grant) {
        if (grant == CommandReply.Grant.LIMIT_REACHED) {
            session.context().counters().add(Counter.SUBSCRIBE_ERROR);
            return ReasonCode.QUOTA_EXCEEDED;
        }
        session.outbound().allow(filter.filter().filter());
        session.context()
                .clientEvents()
                .subscribed(session.knownClient(), filter.filter().text(), filter.options());
        return ReasonCode.granted(filter.options().qos());
    }

    static void removed(Session session, String filter) {
        session.forgetRewrite(filter);
        TopicFilter.parse(filter).ifPresent(gone -> {
            session.context().delivery().backlog().unsubscribed(session.clientId(), session, gone);
            session.outbound().unsubscribed(gone.filter());
        });
        session.context().clientEvents().unsubscribed(session.knownClient(), filter);
    }

    /**
     * Messages of before a subscription: from whoever keeps them, and retained ones.
     *
     * @param index the index of the command
     */
    static void replay(Session session, Command.Filter filter, CommandReply.Grant grant, long index) {
        if (grant == CommandReply.Grant.LIMIT_REACHED
                || session.context().delivery().routing().readsQueue(filter.filter())) {
            return;
        }
        int handling = filter.options().retainHandling();
        boolean getsRetained = (handling == 0 || handling == 1 && grant == CommandReply.Grant.NEW)
                && !filter.filter().isShared();
        Runnable retained = getsRetained ? () -> replayRetained(session, filter) : null;
        if (session.context().delivery().backlog().isOn() && !session.outbound().isFeed()) {
            session.earlier().ask(filter.filter(), filter.options(), grant == CommandReply.Grant.NEW, index, retained);
        } else if (getsRetained) {
            replayRetained(session, filter);
        }
    }

    /** Retained messages for a new subscription, MQTT 5.0 section 3.3.1.3; none for a shared one [MQTT5-4.8.2]. */
    private static void replayRetained(Session session, Command.Filter filter) {
        SessionServices services = session.context().services();
        if (session.kind().isSiteLink()
                && services.retained()
                        .linkedEntries()
                        .takesOver(queueName(session), filter.filter().filter())) {
            return;
        }
        if (services.retained().count() == 0 || !services.retained().isAvailable()) {
            return;
        }
        session.outbound().replay(RetainedReplay.of(session, filter.filter().filter(), filter.options()));
    }

    /** The client id of a link's session, or the name of its feed. */
    private static String queueName(Session session) {
        String id = session.clientId();
        return session.kind().isInternal() ? id.substring(id.indexOf(LinkIds.PLUGIN)) : id;
    }
}
