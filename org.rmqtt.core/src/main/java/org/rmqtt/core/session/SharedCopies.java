package org.rmqtt.core.session;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.event.DropReason;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.delivery.SharedDelivery;
import org.rmqtt.core.delivery.Ticket;
import org.rmqtt.core.inbox.InboxEntry;
import org.rmqtt.core.journal.PendingMessage;
import org.rmqtt.core.routing.Share;

/** What becomes of messages that came to a session by a shared subscription. On the session's loop. */
final class SharedCopies {
    /** The next member may be about to lose its subscription too, and would give the message back at once. */
    private static final long WITHHELD_MILLIS = 100;

    private SharedCopies() {}

    /** The client may not have a message any more; another member gets one that came by a shared subscription. */
    static void withheld(Session session, Message message, QoS qos, Share share) {
        if (share == null) {
            session.context().clientEvents().dropped(session, message, DropReason.REFUSED);
        } else {
            session.loop()
                    .schedule(() -> passOn(session, message, qos, share, null), WITHHELD_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** The same for a stored message. {@code done} runs when its entry may be dropped, because another member has committed it. */
    static void withheld(Session session, InboxEntry entry, Runnable done) {
        Runnable passOn = () -> {
            Ticket ticket = new Ticket();
            ticket.add();
            ticket.whenDone(() -> session.loop().execute(done));
            SharedDelivery groups = session.context().delivery().shared();
            Share share = entry.share();
            passedOn(session, entry.message(), share, groups.passOn(entry.message(), share.filter(), session, ticket));
            ticket.settle();
        };
        session.loop().schedule(passOn, WITHHELD_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** A session is done with a message, by whatever subscription it came. */
    static void settled(Session session, Share share) {
        if (share != null) {
            session.context().delivery().shared().settled(share);
        }
    }

    /** A session is at another node now, with all that it has. */
    static void settled(Session session, Iterable<Inflight> underWay, Iterable<Queued> waiting) {
        underWay.forEach(each -> settled(session, each.share));
        waiting.forEach(each -> settled(session, each.share()));
    }

    /** Whether other members may get a message that is in flight. One with QoS 2 is for nobody else [MQTT5-4.8.2-5]. */
    static boolean mayPassOn(Inflight sent) {
        return sent.share != null && sent.qos == QoS.AT_LEAST_ONCE;
    }

    /** A session has ended: what other members of shared groups may have goes to them, the rest is dropped and counted. */
    static void passOn(Session session, Iterable<Inflight> inFlight, Iterable<Queued> queued) {
        List<Message> dropped = new ArrayList<>();
        for (Inflight each : inFlight) {
            if (mayPassOn(each)) {
                passOn(session, each.message, each.qos, each.share, each.stored);
            } else if (each.message != null) {
                dropped.add(each.message);
            }
        }
        for (Queued each : queued) {
            if (each.share() == null) {
                dropped.add(each.message());
            } else {
                passOn(session, each.message(), each.qos(), each.share(), each.stored());
            }
        }
        session.context().clientEvents().droppedByEnd(session, dropped);
    }

    /** The same for one message. A publisher that waits for its entry waits for the other member instead. */
    private static void passOn(Session session, Message message, QoS qos, Share share, @Nullable InboxEntry entry) {
        SharedDelivery groups = session.context().delivery().shared();
        PendingMessage publisher = entry == null ? null : entry.takePublisher();
        boolean isPassedOn = publisher == null
                ? qos != QoS.AT_MOST_ONCE && groups.passOn(message, share.filter(), session, null)
                : groups.passOnFor(publisher, message, share.filter(), session);
        passedOn(session, message, share, isPassedOn);
    }

    /** A message is being routed to a session that has ended. */
    static void passOnLate(Session session, Message message, Share share) {
        if (message.qos() == QoS.AT_MOST_ONCE) {
            passedOn(session, message, share, false);
        } else {
            session.context()
                    .delivery()
                    .shared()
                    .passOnLater(
                            message,
                            share.filter(),
                            session,
                            isPassedOn -> passedOn(session, message, share, isPassedOn));
        }
    }

    private static void passedOn(Session session, Message message, Share share, boolean isPassedOn) {
        if (!isPassedOn) {
            session.context().clientEvents().dropped(session, message, DropReason.SESSION_ENDED);
        }
        settled(session, share);
    }
}
