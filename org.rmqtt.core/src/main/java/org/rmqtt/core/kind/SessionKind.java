package org.rmqtt.core.kind;

import java.util.Optional;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.state.InnerIds;

/**
 * What a session is for. It follows from the mounted client id, so it is not stored and is the same on every node. A session parses it
 * once; code that has only an id calls {@link #of}, which allocates nothing for an ordinary client.
 */
public sealed interface SessionKind {

    /** Parses a mounted client id. */
    static SessionKind of(String clientId) {
        if (!InnerIds.isReserved(clientId)) {
            if (!LinkIds.isLink(clientId)) {
                return Client.ORDINARY;
            }
            return LinkIds.isDataSession(clientId) ? Client.LINK_SESSION : Client.LINK_CONTROL;
        }
        long node = InnerIds.nodeOfFeed(clientId);
        if (node < 0) {
            return InnerIds.isMailbox(clientId)
                    ? Service.MAILBOX
                    : InnerIds.isDelayed(clientId) ? Service.DELAYED : Service.PUBLISHER;
        }
        long peer = InnerIds.peerOfLink(clientId);
        if (peer >= 0) {
            return new PeerQueue(node, peer);
        }
        Optional<String> workQueue = InnerIds.workQueue(clientId);
        if (workQueue.isPresent()) {
            return new WorkQueue(node, workQueue.get());
        }
        return LinkIds.isLink(clientId) ? new LinkFeed(node) : new PluginFeed(node);
    }

    /** Whether the broker or a plug-in connects it from inside. No network client may use its id. */
    default boolean isInternal() {
        return !(this instanceof Client);
    }

    /** Whether it belongs to a link between sites, on either side. */
    default boolean isSiteLink() {
        return this == Client.LINK_SESSION || this == Client.LINK_CONTROL || this instanceof LinkFeed;
    }

    /** Whether it is an internal session that serves one node, and so is of no use elsewhere while that node is up. */
    default boolean isBoundToNode() {
        return switch (this) {
            case Client _ -> false;
            case Service _ -> true;
            case Feed feed -> feed.node() != 0;
        };
    }

    /**
     * Whether it is exempt from session expiry, as the queue of a configured link. A link's feed loses its subscriptions when the link is
     * removed; the session of a removed grant is ended when it is empty.
     */
    default boolean outlivesExpiry(boolean hasSubscriptions) {
        return this == Client.LINK_SESSION || (this instanceof LinkFeed && hasSubscriptions);
    }

    /** The session of a network client. */
    enum Client implements SessionKind {
        /** A device or an application. */
        ORDINARY,
        /** The data connection of a site link, and its queue on the accepting side. */
        LINK_SESSION,
        /** The control connection of a site link. */
        LINK_CONTROL
    }

    /** An internal session that is not a feed. */
    enum Service implements SessionKind {
        /** Receives a plug-in's messages between nodes, and queues nothing. */
        MAILBOX,
        /** Publishes for a plug-in. */
        PUBLISHER,
        /** Stores the delayed messages that a node has accepted. */
        DELAYED
    }

    /** A queue that a plug-in or another node reads. */
    sealed interface Feed extends SessionKind {
        /** The node that has the queue for itself; 0 if all nodes share it. */
        long node();
    }

    /** The queue of a bridge or another plug-in. */
    record PluginFeed(long node) implements Feed {}

    /** The queue of a site link on the dialing side. */
    record LinkFeed(long node) implements Feed {}

    /** A work queue. */
    record WorkQueue(long node, String name) implements Feed {}

    /** The queue that a node of a broadcast cluster has for a peer. */
    record PeerQueue(long node, long peer) implements Feed {}
}
