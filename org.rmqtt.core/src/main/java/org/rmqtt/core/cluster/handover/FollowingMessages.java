package org.rmqtt.core.cluster.handover;

import java.util.function.Function;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.delivery.LoopDelivery;
import org.rmqtt.core.delivery.Ticket;
import org.rmqtt.core.journal.Kept;
import org.rmqtt.core.peer.MovedClient;
import org.rmqtt.core.peer.PeerHub;
import org.rmqtt.core.peer.QueuedMessages;
import org.rmqtt.core.routing.Share;
import org.rmqtt.core.session.Inboxes;
import org.rmqtt.core.session.Session;
import org.rmqtt.core.session.SessionRegistry;
import org.rmqtt.core.state.ClientRecord;
import org.rmqtt.core.state.InboxPlace;
import org.rmqtt.wire.FollowProto;
import org.rmqtt.wire.ItemProto;
import org.rmqtt.wire.QueuedProto;

/** Single messages that go with their clients from one node to another, since no copy may have them. On the loops of the sessions. */
public final class FollowingMessages implements Inboxes {
    private final Function<String, ClientRecord> clients;
    private final SessionRegistry registry;
    private final PeerHub hub;

    /** {@code clients} tells what is known of a client now, or null; any thread. */
    FollowingMessages(Function<String, ClientRecord> clients, SessionRegistry registry, PeerHub hub) {
        this.clients = clients;
        this.registry = registry;
        this.hub = hub;
    }

    @Override
    public boolean follow(Session session, Kept message, Runnable taken) {
        ClientRecord client = clients.apply(session.clientId());
        if (client == null || client.inbox() == null) {
            return false;
        }
        ItemProto item = MovedClient.follow(
                client.clientId(),
                client.inbox().term(),
                QueuedMessages.encode(
                        message.message(),
                        message.qos(),
                        message.retain(),
                        message.subscriptionIds(),
                        message.share()));
        Ticket ticket = Ticket.relayed();
        ticket.add();
        ticket.whenDone(taken);
        // that may be this node again: its new session may get what another node had meanwhile
        hub.lanes(session.loop()).give(client.owner(), item, message.message(), ticket);
        ticket.settle();
        return true;
    }

    @Override
    public boolean hasMoved(String clientId, long index) {
        ClientRecord client = clients.apply(clientId);
        InboxPlace place = client == null ? null : client.inbox();
        return place != null && place.term() > Math.max(index, place.id());
    }

    /** One has come for the session that this node had at an index. */
    public void take(FollowProto follow, long index, Message message, LoopDelivery delivery) {
        // if the client has gone on meanwhile, whoever has sent it hears of that before it is taken for accepted
        delivery.keeping().track(message);
        Session session = registry.get(follow.getClientId());
        if (session != null && session.transfer().takes(index)) {
            QueuedProto entry = follow.getEntry();
            QoS qos = QueuedMessages.qos(entry);
            boolean retain = QueuedMessages.retain(entry);
            int[] ids = QueuedMessages.ids(entry.getSubscriptionIdsList());
            Share share = QueuedMessages.share(entry);
            delivery.after(session.loop(), message, () -> session.deliverOwed(message, qos, retain, ids, share));
        }
    }
}
