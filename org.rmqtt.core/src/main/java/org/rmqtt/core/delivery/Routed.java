package org.rmqtt.core.delivery;

import java.util.List;

/**
 * What has come of routing one message; to be read on its loop. As a rule no object is made for it: it is one of two
 * constants, or the {@link Ticket} that the message has anyway.
 */
public sealed interface Routed permits Routed.Outcome, Ticket {
    /** Whether anybody subscribes to the message. */
    boolean hasSubscribers();

    /** Open until every node and every session that keeps the message has it; null if nobody is waited for. */
    Ticket ticket();

    /** The members of shared groups that are to have a QoS 2 message. */
    default List<SharedPick> picked() {
        return List.of();
    }

    /** For a message that no subscriber needs, which is not one that nobody subscribes to. The ticket is open, or null. */
    static Routed withheld(Ticket ticket) {
        return Outcome.of(true, ticket, List.of());
    }

    /** A result that is no ticket. */
    final class Outcome implements Routed {
        private static final Routed DELIVERED = new Outcome(true, null, List.of());
        private static final Routed NO_SUBSCRIBERS = new Outcome(false, null, List.of());

        private final boolean hasSubscribers;
        private final Ticket ticket;
        private final List<SharedPick> picked;

        private Outcome(boolean hasSubscribers, Ticket ticket, List<SharedPick> picked) {
            this.hasSubscribers = hasSubscribers;
            this.ticket = ticket;
            this.picked = picked;
        }

        /** The result with these parts; the ticket is open, or null. */
        static Routed of(boolean hasSubscribers, Ticket ticket, List<SharedPick> picked) {
            if (!picked.isEmpty()) {
                return new Outcome(hasSubscribers, ticket, picked);
            }
            if (ticket != null) {
                return ticket.routed(hasSubscribers);
            }
            return hasSubscribers ? DELIVERED : NO_SUBSCRIBERS;
        }

        @Override
        public boolean hasSubscribers() {
            return hasSubscribers;
        }

        @Override
        public Ticket ticket() {
            return ticket == null ? null : ticket.ticket();
        }

        @Override
        public List<SharedPick> picked() {
            return picked;
        }
    }
}
