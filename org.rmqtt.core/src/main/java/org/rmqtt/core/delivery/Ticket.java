package org.rmqtt.core.delivery;

import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;

/**
 * Counts the nodes that have not accepted a message yet; its publisher is acknowledged when there are none. Confined to
 * the publisher's loop.
 */
public final class Ticket implements Routed {
    private int open;
    private Runnable whenDone;

    private boolean isRelayed;
    private boolean hasSubscribers;

    /** The ticket of a message that this node passes on while another one waits. */
    public static Ticket relayed() {
        Ticket ticket = new Ticket();
        ticket.isRelayed = true;
        return ticket;
    }

    /**
     * Whether somebody waits for a message. With QoS 0, only a returning client waits for its will, and an operator for a retained
     * message.
     */
    public static boolean isNeededFor(Message message) {
        return message.qos() != QoS.AT_MOST_ONCE
                || message.origin().kind() == Origin.Kind.LASTWILL
                || (message.retain() && message.origin().kind() == Origin.Kind.ADMIN);
    }

    /** Whether a lane waits for it. That must not be without end: two nodes may pass something on to each other. */
    public boolean isRelayed() {
        return isRelayed;
    }

    /** One more node is to accept the message. */
    public void add() {
        open++;
    }

    /** A node has accepted it, or need not any more. */
    public void settle() {
        if (--open == 0 && whenDone != null) {
            whenDone.run();
        }
    }

    /** Whether nobody is left. */
    public boolean isDone() {
        return open == 0;
    }

    /** Adds an action for when nobody is left; only before that. */
    public void whenDone(Runnable action) {
        Runnable first = whenDone;
        whenDone = first == null
                ? action
                : () -> {
                    first.run();
                    action.run();
                };
    }

    /** Its message has been routed: from now on it stands for the result. */
    Routed routed(boolean toAnybody) {
        hasSubscribers = toAnybody;
        return this;
    }

    @Override
    public boolean hasSubscribers() {
        return hasSubscribers;
    }

    @Override
    public Ticket ticket() {
        return isDone() ? null : this;
    }
}
