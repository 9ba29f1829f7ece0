package org.rmqtt.core.session;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.rmqtt.api.event.DropReason;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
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
            session.loop().schedule(() -> passOn(session, message, qos, share), WITHHELD_MILLIS, TimeUnit.MILLISECONDS);
        }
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

    /** A session has ended: what other members of shared groups may have goes to them, the rest is dropped and counted. */
    static void passOn(Session session, Iterable<Inflight> inFlight, Iterable<Queued> queued) {
        List<Message> dropped = new ArrayList<>();
        for (Inflight each : inFlight) {
            // what a client may have taken in with QoS 2 is for nobody else [MQTT5-4.8.2-5]
            if (each.share != null && each.qos == QoS.AT_LEAST_ONCE) {
                passOn(session, each.message, each.qos, each.share);
            } else if (each.message != null) {
                dropped.add(each.message);
            }
        }
        for (Queued each : queued) {
            if (each.share() == null) {
                dropped.add(each.message());
            } else {
                passOn(session, each.message(), each.qos(), each.share());
            }
        }
        session.context().clientEvents().droppedByEnd(session, dropped);
    }

    /** The same for one message. */
    static void passOn(Session session, Message message, QoS qos, Share share) {
        if (share == null
                || qos == QoS.AT_MOST_ONCE
                || !session.context().delivery().shared().passOn(message, share.filter(), session)) {
            session.context().clientEvents().dropped(session, message, DropReason.SESSION_ENDED);
        }
        settled(session, share);
    }
}
