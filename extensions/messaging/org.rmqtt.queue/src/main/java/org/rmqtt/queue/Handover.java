package org.rmqtt.queue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.rmqtt.api.lease.QueueConsumer;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.UserProperty;

/** A delivery on its consumer's node. The methods of the interface run on the consumer's loop, and the others on the queue's. */
final class Handover extends LinkedSet.Element<Handover> implements QueueConsumer.Delivery {
    /** The user property that counts the deliveries of a message, from 1. */
    static final String COUNT = "delivery-count";

    private enum State {
        QUEUED,
        SENT,
        WITHDRAWN
    }

    /** Called on the consumer's loop. */
    interface Listener {
        void timedOut(Handover handover, QueueConsumer.Timeout where);

        void ended(Handover handover, QueueConsumer.Outcome outcome);
    }

    final Link link;
    final long id;
    final Agent.Member member;

    /** Whether it has ended with the client's DISCONNECT. */
    volatile boolean isReturned;

    private final Message message;
    private final int count;
    private final Duration timeout;
    private final Listener listener;
    private final AtomicReference<State> state = new AtomicReference<>(State.QUEUED);

    Handover(Link link, Frame.Entry entry, Message message, Agent.Member member, Duration timeout, Listener listener) {
        this.link = link;
        this.id = entry.id();
        this.count = entry.second();
        this.message = message;
        this.member = member;
        this.timeout = timeout.multipliedBy(1L << (id >>> Frame.DOUBLINGS_SHIFT));
        this.listener = listener;
    }

    @Override
    public Message message() {
        MessageProperties had = message.properties();
        List<UserProperty> users = new ArrayList<>(had.userProperties());
        // a worker may have published the properties of a message that it received
        users.removeIf(user -> user.name().equals(COUNT));
        users.add(new UserProperty(COUNT, Integer.toString(count)));
        return new Message(
                message.topic(),
                message.payload(),
                member.isShared() ? message.qos() : QoS.AT_LEAST_ONCE,
                message.retain(),
                Envelope.with(had, had.expirySeconds(), users),
                message.origin(),
                message.createdMillis(),
                message.number());
    }

    @Override
    public boolean begin() {
        return state.compareAndSet(State.QUEUED, State.SENT);
    }

    @Override
    public Duration timeout() {
        return timeout;
    }

    @Override
    public void timedOut(QueueConsumer.Timeout where) {
        listener.timedOut(this, where);
    }

    @Override
    public void end(QueueConsumer.Outcome outcome) {
        listener.ended(this, outcome);
    }

    @Override
    public void returned() {
        isReturned = true;
        end(QueueConsumer.Outcome.DISCONNECTED);
    }

    /** Returns false if it has been sent already; either loop. */
    boolean withdraw() {
        return state.compareAndSet(State.QUEUED, State.WITHDRAWN);
    }
}
