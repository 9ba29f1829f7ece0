package org.rmqtt.core.cluster.failover;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.cluster.peer.PeerHub;
import org.rmqtt.core.cluster.peer.QueuedMessages;
import org.rmqtt.core.cluster.replication.BackfillServer;
import org.rmqtt.core.cluster.replication.LoopReplicator;
import org.rmqtt.core.delivery.LoopDelivery;
import org.rmqtt.core.routing.Share;
import org.rmqtt.core.session.Session;
import org.rmqtt.core.session.SessionRegistry;
import org.rmqtt.state.InboxPlace;
import org.rmqtt.wire.BackfillProto;
import org.rmqtt.wire.ContentsProto;
import org.rmqtt.wire.CopiesProto;
import org.rmqtt.wire.CopyChangeProto;
import org.rmqtt.wire.FollowProto;
import org.rmqtt.wire.QueuedProto;

/** Handles the {@link org.rmqtt.core.cluster.peer.PeerItems} that concern inboxes. Called on the loop of the lane. */
public record ReplicationHandler(
        ReplicaManager replicas, BackfillServer backfills, PeerHub hub, SessionRegistry registry) {
    /** Applies the changes of a primary. {@code applied} also waits for the sessions of this node that still surrender these inboxes. */
    public void onCopies(CopiesProto changes, Runnable applied) {
        List<Long> waiting = null;
        for (CopyChangeProto change : changes.getChangesList()) {
            if (!replicas.store().take(change)) {
                waiting = waiting == null ? new ArrayList<>() : waiting;
                waiting.add(change.getInbox());
            }
        }
        if (waiting == null) {
            applied.run();
        } else {
            AtomicInteger pending = new AtomicInteger(waiting.size());
            waiting.forEach(inbox -> replicas.store().afterSurrender(inbox, () -> {
                if (pending.decrementAndGet() == 0) {
                    applied.run();
                }
            }));
        }
        if (changes.getResendTo() != 0) {
            replicas.onLoops(loop -> loop.resend(changes.getResendTo()));
        }
    }

    /** A request or response of a recovery or a backfill. */
    public void onContents(long fromNode, ContentsProto contents, LoopDelivery delivery) {
        if (!contents.hasBackfill()) {
            replicas.link().onContents(fromNode, contents, delivery.loop());
            return;
        }
        BackfillProto backfill = contents.getBackfill();
        InboxPlace place = backfillPlace(contents);
        if (backfill.getRelease()) {
            replicas.ended().release(contents.getInbox());
        } else if (backfill.getHandsOver()) {
            replicas.ended().onReport(fromNode, contents.getInbox(), backfill.getPassedUpTo());
        } else if (backfill.getResigns()) {
            replicas.ended().onResigned(fromNode, contents.getInbox());
        } else if (backfill.getIsReply()) {
            LoopReplicator requester = replicas.replicator(backfill.getLoop());
            requester
                    .loop()
                    .execute(() ->
                            requester.backfills().onReply(fromNode, contents.getInbox(), contents.getTerm(), backfill));
        } else if (place != null && place.id() == contents.getInbox() && place.term() == contents.getTerm()) {
            SessionLoop loop = delivery.loop();
            backfills.handle(
                    place,
                    backfill,
                    hub.lanes(loop).bulkWindow(fromNode).chunkBytes(),
                    delivery.persistence().journal(),
                    reply -> replicas.link().replyToBackfill(loop, fromNode, contents.getClientId(), place, reply));
        }
    }

    private @Nullable InboxPlace backfillPlace(ContentsProto request) {
        boolean isFetch = request.getBackfill().getWantedCount() > 0;
        InboxPlace last = isFetch ? replicas.ended().fetchedFrom(request.getInbox()) : null;
        return last == null ? replicas.place(request.getClientId()) : last;
    }

    /** Whether the persistent session that a client had at a log index is gone. */
    private boolean hasEnded(String clientId, long index) {
        InboxPlace place = replicas.place(clientId);
        return !hub.isStateRewound() && (place == null || place.id() > index);
    }

    /** Delivers a rerouted message to the session that this node had at a log index. */
    public void onFollow(FollowProto follow, long index, Message message, LoopDelivery delivery) {
        // if the client has moved again, the sender learns that before it counts the message as accepted
        delivery.persistence().track(message);
        Session session = registry.get(follow.getClientId());
        QueuedProto entry = follow.getEntry();
        Share share = QueuedMessages.share(entry);
        if (share != null && hasEnded(follow.getClientId(), index)) {
            delivery.shared().passOnLater(message, share.filter(), null, isPassedOn -> {});
        } else if (session != null && session.takes(index)) {
            QoS qos = QueuedMessages.qos(entry);
            boolean retain = QueuedMessages.retain(entry);
            int[] ids = QueuedMessages.ids(entry.getSubscriptionIdsList());
            delivery.after(session.loop(), message, () -> session.deliverFollowing(message, qos, retain, ids, share));
        }
    }
}
