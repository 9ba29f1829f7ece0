package org.rmqtt.core.delivery;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.core.journal.PendingMessage;
import org.rmqtt.core.kind.SessionKind;
import org.rmqtt.core.limits.capacity.Capacity;
import org.rmqtt.core.limits.capacity.Resource;
import org.rmqtt.core.routing.FilterRoutes;
import org.rmqtt.core.routing.LocalClient;
import org.rmqtt.core.routing.Share;
import org.rmqtt.core.routing.SharedGroup;
import org.rmqtt.state.InnerIds;

/** Gives each message to one member of each shared group, on whatever node. Confined to its loop. */
public final class SharedDelivery {
    /** The members without the queues that stand for the peers of a broadcast cluster. */
    private static final Predicate<SharedGroup.Member> CLIENTS = member -> !InnerIds.isReserved(member.clientId());

    private final LoopDelivery delivery;
    private final SharedPicker picker;

    /** Who was picked for the last QoS 2 message; null if nobody was. */
    private List<SharedPick> picked;

    /** Who was chosen for the next one before it was routed. */
    private List<SharedPick> chosen = List.of();

    private volatile BroadcastGroups broadcast = BroadcastGroups.NONE;

    SharedDelivery(LoopDelivery delivery, SharedPicker picker) {
        this.delivery = delivery;
        this.picker = picker;
    }

    /** Any thread. */
    void setBroadcastGroups(BroadcastGroups groups) {
        broadcast = groups;
    }

    /** Takes out who was picked for a QoS 2 message since the last call. */
    List<SharedPick> takePicked() {
        List<SharedPick> taken = picked == null ? List.of() : picked;
        picked = null;
        return taken;
    }

    /** Chooses the members that are to get a message, before it is routed: who keeps that does not give it to others later. */
    List<SharedPick> choose(Message message) {
        List<SharedPick> members = new ArrayList<>(1);
        for (FilterRoutes routes : delivery.find(message.topic()).routes) {
            for (SharedGroup group : routes.groups()) {
                SharedGroup.Member member = group.readsQueue() ? null : pick(message, group);
                if (member != null) {
                    members.add(pickOf(member));
                }
            }
        }
        return members;
    }

    /** The next message goes to the members that were {@linkplain #choose chosen}, unless they have gone. */
    void follow(List<SharedPick> newChosen) {
        chosen = newChosen;
    }

    private static SharedPick pickOf(SharedGroup.Member member) {
        return new SharedPick(member.filter().text(), member.clientId());
    }

    private void note(Message message, SharedGroup.Member member) {
        if (message.qos() == QoS.EXACTLY_ONCE) {
            picked = picked == null ? new ArrayList<>(1) : picked;
            picked.add(pickOf(member));
        }
    }

    /** The member of a group that is among some picks, or null. */
    private static SharedGroup.Member among(List<SharedPick> picks, SharedGroup group) {
        for (SharedPick pick : picks) {
            SharedGroup.Member member = group.member(pick.clientId());
            if (member != null && member.filter().text().equals(pick.filter())) {
                return member;
            }
        }
        return null;
    }

    /** Gives a message to the shared groups of one filter; whether any of them has a member. */
    boolean route(Message message, FilterRoutes routes) {
        boolean any = false;
        for (SharedGroup group : routes.groups()) {
            any |= !group.readsQueue() && route(message, group);
        }
        return any;
    }

    /** The filters of the groups that a topic matches, as their members have subscribed. */
    static List<String> filtersOf(Match matched) {
        List<String> filters = List.of();
        for (FilterRoutes routes : matched.routes) {
            for (SharedGroup group : routes.groups()) {
                SharedGroup.Member[] members = group.members();
                if (members.length > 0) {
                    filters = filters.isEmpty() ? new ArrayList<>(1) : filters;
                    filters.add(members[0].filter().text());
                }
            }
        }
        return filters;
    }

    private boolean route(Message message, SharedGroup group) {
        SharedGroup.Member known = chosen.isEmpty() ? null : among(chosen, group);
        SharedGroup.Member member = known == null ? pick(message, group) : known;
        if (member == null) {
            return false;
        }
        note(message, member);
        if (member.local() == null) {
            forward(message, member, delivery.waited(message), 0);
        } else {
            if (isKept(message, member)) {
                delivery.persistence().track(message, pickOf(member));
            }
            delivery.deliver(message, member.local());
        }
        return true;
    }

    private SharedGroup.Member pick(Message message, SharedGroup group) {
        return message.origin().kind() == Origin.Kind.LASTWILL
                ? WillPick.pick(message.number(), group)
                : picker.pick(message, group);
    }

    private static boolean isKept(Message message, SharedGroup.Member member) {
        return member.hasCopies() && member.options().qos().min(message.qos()) != QoS.AT_MOST_ONCE;
    }

    /** The member may have come to its node after the message was routed: that node has to know of it. */
    private void forward(Message message, SharedGroup.Member member, Ticket waiting, int hops) {
        delivery.forwarder().forwardShared(message, member, delivery.indexNow(), waiting, hops);
    }

    /** Gives a member a message that another one was to have. */
    private void hand(Message message, SharedGroup.Member member, Ticket waiting, int hops) {
        if (member.local() == null) {
            forward(message, member, waiting, hops);
        } else if (isKept(message, member)) {
            delivery.forwarder().give(message, member, delivery.indexNow(), waiting);
        } else {
            delivery.deliver(message, member.local());
        }
    }

    /**
     * Gives a message to a member of one group, which another node has left the choice of to this one.
     *
     * @param which finds the group by its filter
     * @return false if there is no such group
     */
    public boolean take(Message message, Predicate<TopicFilter> which, Ticket waiting) {
        for (FilterRoutes routes : delivery.find(message.topic()).routes) {
            for (SharedGroup group : routes.groups()) {
                SharedGroup.Member[] members = group.members();
                if (members.length > 0 && which.test(members[0].filter())) {
                    SharedGroup.Member member = pick(message, group.preferring(CLIENTS));
                    if (member == null) {
                        return false;
                    }
                    if (!(SessionKind.of(member.clientId()) instanceof SessionKind.PeerQueue)) {
                        hand(message, member, waiting, 0);
                    } else {
                        // it may have been in that queue before, whose duplicate filter would drop it
                        Message renumbered = message.withNumber(MessageNumbers.inOwnRow(message.number()));
                        delivery.persistence()
                                .aside(
                                        renumbered,
                                        waiting::add,
                                        waiting::settle,
                                        () -> hand(renumbered, member, waiting, 0));
                    }
                    return true;
                }
            }
        }
        return false;
    }

    /** A session of this loop is done with a message that came by a shared subscription. */
    public void settled(Share share) {
        if (share.kept() != 0) {
            delivery.forwarder().settled(share);
        }
    }

    private SharedGroup group(Message message, TopicFilter filter) {
        for (FilterRoutes routes : delivery.find(message.topic()).routes) {
            SharedGroup group = routes.group(filter.filter(), filter.group());
            if (group != null) {
                return group;
            }
        }
        return null;
    }

    /**
     * Finds the way for a message whose member had another node: to that member, whose session knows what it has had, or to another one
     * if it has none that others keep.
     *
     * @param hops how many nodes have picked before
     * @return false if the group has nobody
     */
    public boolean giveAgain(Message message, SharedPick before, Ticket waiting, int hops) {
        TopicFilter filter = TopicFilter.parse(before.filter()).orElse(null);
        SharedGroup group = filter == null ? null : group(message, filter);
        if (group == null) {
            return false;
        }
        SharedGroup.Member member = group.member(before.clientId());
        if (mayAsk(member)) {
            delivery.forwarder().give(message, member, delivery.indexNow(), waiting);
            return true;
        }
        return pickAgain(message, group, waiting, hops);
    }

    /** Whether a member's session goes with its client, and says whether it has had a message. */
    private static boolean mayAsk(SharedGroup.Member member) {
        return member != null && member.hasCopies();
    }

    private boolean pickAgain(Message message, SharedGroup group, Ticket waiting, int hops) {
        SharedGroup.Member member = pick(message, group);
        if (member != null) {
            hand(message, member, waiting, hops);
        }
        return member != null;
    }

    /**
     * Gives a message to another member of the shared group by which it came to a session that has ended [MQTT5-4.8.2].
     *
     * @param ended null if that session was not on this node
     * @param waiting settled when the member has committed the message; null if nobody waits for that
     * @return false if the group has nobody else
     */
    public boolean passOn(Message message, TopicFilter filter, LocalClient ended, Ticket waiting) {
        SharedGroup.Member member = successor(message, filter, ended);
        if (member != null) {
            passOn(message, member, waiting);
        }
        return member != null;
    }

    /** Picks the member for such a message; null if the group has nobody else. */
    public SharedGroup.Member successor(Message message, TopicFilter filter, LocalClient ended) {
        SharedGroup group = group(message, filter);
        SharedGroup.Member picked = group == null ? null : pick(message, group);
        return picked != null && picked.local() != null && picked.local().client() == ended
                ? group.otherThan(ended)
                : picked;
    }

    /** Gives it to that member. */
    public void passOn(Message message, SharedGroup.Member member, Ticket waiting) {
        // the member may have had many later messages of the publisher, and its duplicate filter would take this for an
        // old one
        Message passed = message.qos() == QoS.EXACTLY_ONCE
                ? message.withNumber(MessageNumbers.inOwnRow(message.number()))
                : message;
        if (waiting == null) {
            hand(passed, member, null, 0);
        } else {
            delivery.persistence().aside(passed, waiting::add, waiting::settle, () -> hand(passed, member, waiting, 0));
        }
    }

    /** The same for a message whose publisher has not been acknowledged, and now waits for the other member. */
    public boolean passOnFor(PendingMessage publisher, Message message, TopicFilter filter, LocalClient ended) {
        Ticket ticket = Ticket.relayed();
        ticket.add();
        ticket.whenDone(() -> publisher.done(delivery.persistence().journal()));
        boolean isPassedOn = passOn(message, filter, ended, ticket);
        ticket.settle();
        return isPassedOn;
    }

    /**
     * The same for a message that is being routed, and has found its member gone.
     *
     * @param done told in a later task whether the group had another member
     */
    public void passOnLater(Message message, TopicFilter filter, LocalClient ended, Consumer<Boolean> done) {
        PendingMessage publisher = delivery.persistence().pending(message);
        if (publisher != null) {
            publisher.add();
        }
        delivery.loop()
                .execute(() -> done.accept(
                        publisher == null
                                ? passOn(message, filter, ended, null)
                                : passOnFor(publisher, message, filter, ended)));
    }

    // ---- full members

    SharedPicker picker() {
        return picker;
    }

    /** Tells the other nodes that a member of this loop is full, or has room again. */
    public void report(Resource.GroupMember member, Capacity capacity) {
        delivery.forwarder().report(member, capacity);
        broadcast.reportFull(new SharedPick(member.filter(), member.clientId()), capacity != Capacity.AVAILABLE);
    }

    /** Picks a member with room for a message that did not fit into a queue; null if there is none, or the strategy forbids it. */
    public SharedPick pickWithRoom(Message message, TopicFilter filter) {
        SharedGroup group = delivery.group(filter);
        if (group == null || message.origin().kind() == Origin.Kind.LASTWILL) {
            return null;
        }
        // the queue for a broadcast peer is never full, so two full nodes would send the message back and forth
        SharedGroup candidates = broadcast.hasRoomOnPeer(filter.text()) ? group : group.preferring(CLIENTS);
        for (SharedGroup.Member any : candidates.members()) {
            // a pick in a full group would only skew the turns
            if (!any.isFull(delivery.env())) {
                SharedGroup.Member member = picker.pickInsteadOfFull(message, candidates);
                return member == null || member.isFull(delivery.env()) ? null : pickOf(member);
            }
        }
        return null;
    }

    /**
     * Gives a message to the member from {@link #pickWithRoom}, or to any other if that one has left. Not while a message is being routed.
     *
     * @param done told whether the group still had a member, when that member has accepted the message
     */
    public void redirect(Message message, TopicFilter filter, SharedPick target, Consumer<Boolean> done) {
        delivery.catchUp();
        SharedGroup group = group(message, filter);
        SharedGroup.Member known = group == null ? null : group.member(target.clientId());
        SharedGroup.Member member = known != null || group == null ? known : pick(message, group);
        if (member == null) {
            done.accept(false);
            return;
        }
        // a new number, because the message may return to a session whose duplicate filter has the old one
        Message renumbered = message.withNumber(
                message.qos() == QoS.EXACTLY_ONCE ? MessageNumbers.inOwnRow(message.number()) : delivery.nextNumber());
        Ticket ticket = Ticket.relayed();
        ticket.add();
        ticket.whenDone(() -> done.accept(true));
        delivery.persistence()
                .aside(renumbered, ticket::add, ticket::settle, () -> hand(renumbered, member, ticket, 0));
        ticket.settle();
    }
}
