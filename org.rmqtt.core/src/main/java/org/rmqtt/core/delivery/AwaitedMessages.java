package org.rmqtt.core.delivery;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.wire.ItemProto;

/**
 * What publishers of one loop wait for at sessions of this node that have copies: as a lane has it for another node, so that it can
 * follow a session that goes on elsewhere. As many as publishers have under way. Confined to the loop.
 */
public final class AwaitedMessages {
    private final LoopDelivery delivery;

    /** Stands before the oldest one and behind the newest. */
    private final Awaited ring = new Awaited(null, 0, null, null);

    private List<Awaited> taken = new ArrayList<>();
    private long lastNumber;

    /** One message. */
    public static final class Awaited {
        private final Message message;
        private final long index;
        private final ItemProto only;
        private final Ticket ticket;
        private List<SharedPick> picks = List.of();
        private long number;
        private Awaited before;
        private Awaited next;

        private Awaited(Message message, long index, ItemProto only, Ticket ticket) {
            this.message = message;
            this.index = index;
            this.only = only;
            this.ticket = ticket;
        }

        /** The message. */
        public Message message() {
            return message;
        }

        /** Increases with each message of the loop, from 1. */
        public long number() {
            return number;
        }

        /** Its routing index. */
        public long index() {
            return index;
        }

        /** How one client is to have it; null if all who subscribe are. */
        public ItemProto only() {
            return only;
        }

        /** What its publisher waits for. */
        public Ticket ticket() {
            return ticket;
        }

        /** The members of shared groups at this node that are to have it. */
        public List<SharedPick> picks() {
            return picks;
        }

        void add(SharedPick pick) {
            picks = picks.isEmpty() ? new ArrayList<>(1) : picks;
            picks.add(pick);
        }
    }

    AwaitedMessages(LoopDelivery delivery) {
        this.delivery = delivery;
        ring.before = ring;
        ring.next = ring;
    }

    /** The ticket is open until the message is {@link #taken}. */
    Awaited add(Message message, long index, ItemProto only, Ticket ticket) {
        ticket.add();
        Awaited awaited = new Awaited(message, index, only, ticket);
        awaited.number = ++lastNumber;
        awaited.before = ring.before;
        awaited.next = ring;
        ring.before.next = awaited;
        ring.before = awaited;
        return awaited;
    }

    /** Each session has a message for sure, or has gone on without it: which of the two is seen to when nothing is being routed. */
    void taken(Awaited awaited) {
        if (taken.isEmpty()) {
            delivery.loop().execute(this::settle);
        }
        taken.add(awaited);
    }

    private void settle() {
        List<Awaited> some = taken;
        taken = new ArrayList<>();
        delivery.catchUp();
        for (Awaited each : some) {
            each.before.next = each.next;
            each.next.before = each.before;
            each.before = null;
            each.next = null;
            each.ticket.settle();
        }
    }

    /** Those with a higher number, the oldest first. */
    List<Awaited> after(long number) {
        List<Awaited> all = new ArrayList<>();
        for (Awaited each = ring.before; each.number > number; each = each.before) {
            all.add(each);
        }
        Collections.reverse(all);
        return all;
    }
}
