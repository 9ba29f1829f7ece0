package org.rmqtt.core.session;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.SubscriptionOptions;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.state.Command;
import org.rmqtt.state.CommandReply;
import org.rmqtt.state.Subscription;

/**
 * Adds and removes a {@linkplain Subscription#NOTE note} of a session. A command that the log refuses is retried while the client is
 * connected and {@code isWanted} holds. On the session's loop.
 */
public final class SessionNotes {
    private static final long RETRY_SECONDS = 1;

    private SessionNotes() {}

    /** Adds a note, whose subscription identifier may be 0. */
    public static void add(Session session, String note, int subscriptionId, BooleanSupplier isWanted) {
        Command.Filter filter = new Command.Filter(
                TopicFilter.parse(note).orElseThrow(),
                new SubscriptionOptions(QoS.AT_MOST_ONCE, false, false, 0, subscriptionId));
        Command command = new Command.Subscribe(
                session.context().services().node(),
                session.clientId(),
                session.epoch(),
                session.nextCommandNumber(),
                List.of(filter),
                false);
        submit(session, command, isWanted, () -> add(session, note, subscriptionId, isWanted));
    }

    /** Removes a note, if the session has it. */
    public static void remove(Session session, String note, BooleanSupplier isWanted) {
        Command command = new Command.Unsubscribe(
                session.context().services().node(),
                session.clientId(),
                session.epoch(),
                session.nextCommandNumber(),
                List.of(note));
        submit(session, command, isWanted, () -> remove(session, note, isWanted));
    }

    private static void submit(Session session, Command command, BooleanSupplier isWanted, Runnable retry) {
        Runnable retryIfWanted = () -> {
            if (session.isOnline() && isWanted.getAsBoolean()) {
                retry.run();
            }
        };
        session.context()
                .services()
                .log()
                .submit(
                        command,
                        reply -> session.loop().execute(() -> {
                            switch (reply) {
                                case CommandReply.Subscribed added -> session.setSubscriptions(added.total());
                                case CommandReply.Unsubscribed removed -> session.setSubscriptions(removed.total());
                                default -> session.loop().schedule(retryIfWanted, RETRY_SECONDS, TimeUnit.SECONDS);
                            }
                        }));
    }
}
