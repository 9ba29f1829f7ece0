package org.rmqtt.core.cluster;

import java.util.List;
import java.util.Optional;
import org.rmqtt.core.cluster.failover.LeaveBarrier;
import org.rmqtt.core.node.Imports;
import org.rmqtt.state.Command.NodeRef;

/** The place of this node in a cluster. Each state is immutable, and has the data that exists only in that state. */
sealed interface Membership {
    /** Whether the plug-in has been stopped on a member, and the node has not joined again. */
    boolean hasLeft();

    /** Whether a transition is valid. Most states may also be replaced by one of the same kind. */
    boolean mayBecome(Membership next);

    /** Whether the node's sessions are those of the cluster's state. */
    default boolean isInCluster() {
        return this instanceof Member || this instanceof Expelled;
    }

    /** It serves clients with a log of its own. */
    record Standalone(boolean hasLeft) implements Membership {
        @Override
        public boolean mayBecome(Membership next) {
            return next instanceof Waiting || next instanceof Joining;
        }
    }

    /** It was started as a member, and refuses clients until its cluster is available. */
    record Waiting(boolean hasLeft) implements Membership {
        @Override
        public boolean mayBecome(Membership next) {
            return next instanceof Standalone || next instanceof Joining;
        }
    }

    /** It imports its sessions into the cluster while commands wait, and enters {@code fallback} if that fails. */
    record Joining(Membership fallback) implements Membership {
        @Override
        public boolean hasLeft() {
            return fallback.hasLeft();
        }

        @Override
        public boolean mayBecome(Membership next) {
            return next instanceof Joining || next instanceof Member || next.equals(fallback);
        }
    }

    /** It follows the cluster's log. While the plug-in is suspended, it is a member that is partitioned off. */
    record Member(NodeRef self, boolean hasLeft) implements Membership {
        @Override
        public boolean mayBecome(Membership next) {
            return next.isInCluster() || next instanceof Leaving;
        }
    }

    /**
     * The others have declared it down, and it tries to rejoin.
     *
     * @param returning the clean sessions that stay connected
     * @param former where the sessions were in the last state that it followed
     */
    record Expelled(List<Imports.Session> returning, FormerPlaces former, boolean hasLeft) implements Membership {
        @Override
        public boolean mayBecome(Membership next) {
            return next.isInCluster() || next instanceof Leaving;
        }
    }

    /** It has been a member or expelled, and prepares its clients and replicas for leaving. */
    record Leaving(Membership from) implements Membership {
        @Override
        public boolean hasLeft() {
            return from.hasLeft();
        }

        @Override
        public boolean mayBecome(Membership next) {
            return next instanceof HandingOver || next instanceof Standalone;
        }
    }

    /** It has submitted {@code NodeLeft}, and waits for the messages in flight. */
    record HandingOver(NodeRef self, LeaveWatch watch, LeaveBarrier barrier, boolean hasLeft) implements Membership {
        @Override
        public boolean mayBecome(Membership next) {
            return next instanceof Standalone;
        }
    }

    /** Whether the node is on its way out of the cluster. */
    default boolean isLeaving() {
        return this instanceof Leaving || this instanceof HandingOver;
    }

    /** The incarnation with which the node follows the cluster's state. */
    default Optional<NodeRef> incarnation() {
        return switch (this) {
            case Member member -> Optional.of(member.self());
            case HandingOver handingOver -> Optional.of(handingOver.self());
            case Leaving leaving -> leaving.from().incarnation();
            case Standalone _, Waiting _, Joining _, Expelled _ -> Optional.empty();
        };
    }

    /** The state after the plug-in has been stopped. */
    default Membership stopped() {
        return switch (this) {
            case Member member -> new Member(member.self(), true);
            case Expelled expelled -> new Expelled(expelled.returning(), expelled.former(), true);
            case Standalone _, Waiting _, Joining _, Leaving _, HandingOver _ -> this;
        };
    }

    /** The state after the node has been told whether to refuse clients until it has joined. */
    default Membership waiting(boolean waits) {
        return switch (this) {
            case Joining joining -> new Joining(joining.fallback().waiting(waits));
            case Standalone _ -> waits ? new Waiting(hasLeft()) : this;
            case Waiting _ -> waits ? this : new Standalone(hasLeft());
            case Member _, Expelled _, Leaving _, HandingOver _ -> this;
        };
    }
}
