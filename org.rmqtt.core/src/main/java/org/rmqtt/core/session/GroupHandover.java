package org.rmqtt.core.session;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.core.delivery.LoopDelivery;
import org.rmqtt.core.delivery.Ticket;
import org.rmqtt.core.inbox.EndedInbox;
import org.rmqtt.core.inbox.Owner;
import org.rmqtt.core.inbox.RecordSet;
import org.rmqtt.core.log.LogSwitch;
import org.rmqtt.core.routing.SharedGroup;

/**
 * Passes the stored messages of a session that has ended on to the other members of its shared groups, one batch at a time. An entry is
 * dropped only when the member that gets it has committed it, so a restart or another replica can continue. Confined to its loop, except
 * for the public methods.
 */
public final class GroupHandover {
    private static final long RETRY_MILLIS = 20;
    private static final long MAX_RETRY_MILLIS = 1000;
    private static final long ANNOUNCE_MILLIS = 1000;

    /** After a restart or a failover, members with clean sessions have so long to subscribe again. */
    private static final long REJOIN_NANOS = TimeUnit.MINUTES.toNanos(5);

    private enum State {
        /** Another node may be passing on its replica. */
        STANDBY,
        ACTIVE,
        OVER
    }

    /** Is told what no member gets. */
    interface Drops {
        void dropped(List<EndedInbox.Entry> entries, int unreadable);

        /** Nothing more is dropped. */
        void finished();
    }

    private final GroupHandovers handovers;
    private final LoopContext context;
    private final EndedInbox inbox;
    private final Drops drops;
    private final @Nullable Session ended;

    /** The id of the inbox in the cluster; 0 for that of a standalone node. */
    private final long id;

    private volatile Owner.Role role;
    private State state;

    /** Whether a read, a batch or a timer is pending. */
    private boolean isBusy;

    private boolean isAnnouncing;
    private long retryMillis = RETRY_MILLIS;

    /** The entries up to this number are with other members. */
    private long passedUpTo;

    /** Whether the groups are those of a cluster, and so unknown while this node is outside it. */
    private boolean needsCluster;

    /** Whether members may have been disconnected since the last batch. */
    private boolean wasInterrupted;

    private long rejoinDeadlineNanos;

    /** {@code ended} is null unless the session has ended just now, on this loop. */
    GroupHandover(
            GroupHandovers handovers,
            LoopContext context,
            EndedInbox inbox,
            Owner owner,
            Drops drops,
            @Nullable Session ended) {
        this.handovers = handovers;
        this.context = context;
        this.inbox = inbox;
        this.drops = drops;
        this.ended = ended;
        this.id = owner.inbox();
        this.role = owner.role();
        this.state = State.STANDBY;
        this.needsCluster = id != 0;
        this.wasInterrupted = ended == null;
        this.rejoinDeadlineNanos = context.services().env().nanoTime();
    }

    /** The id of the inbox in the cluster. */
    public long id() {
        return id;
    }

    /** The role that this node has persisted. */
    public Owner.Role role() {
        return role;
    }

    /** The loop on which it runs. */
    public SessionLoop loop() {
        return context.loop();
    }

    /** This node passes on what is left. */
    public void activate() {
        loop().execute(this::begin);
    }

    void begin() {
        if (state != State.OVER) {
            state = State.ACTIVE;
            if (id != 0) {
                role = role == Owner.Role.DONOR ? role : Owner.Role.ACTIVE;
                inbox.mark(Owner.ofEnded(id, role));
            }
            if (!isAnnouncing) {
                announce();
            }
            advance();
        }
    }

    /** A node that joins learns of an active one within a second, even if no batch is committed. */
    private void announce() {
        isAnnouncing = state == State.ACTIVE && id != 0;
        if (isAnnouncing) {
            reportProgress();
            loop().schedule(this::announce, ANNOUNCE_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** Another node continues, or may. It has passed on the entries up to a number. */
    public void standBy(long upTo) {
        loop().execute(() -> {
            passedUpTo = Math.max(passedUpTo, upTo);
            state = state == State.OVER ? state : State.STANDBY;
        });
    }

    /** Another node has passed on everything. */
    public void cancel() {
        loop().execute(this::close);
    }

    private void reportProgress() {
        if (state == State.ACTIVE && id != 0) {
            handovers.replicas().onProgress(this, Math.min(passedUpTo, firstGap() - 1));
        }
    }

    private long firstGap() {
        return role == Owner.Role.DONOR ? 1 : inbox.firstGap();
    }

    private void advance() {
        if (state != State.ACTIVE || isBusy) {
            return;
        }
        isBusy = true;
        if (ended != null && !ended.outbound().passing().isEmpty()) {
            // the session is still passing these on, and removes their records
            retryLater();
        } else if (inbox.dropUpTo(passedUpTo)) {
            loop().afterInput(this::resume);
        } else if (inbox.isEmpty()) {
            finish();
        } else if (!mayRoute() || !inbox.read(this::onRead)) {
            retryLater();
        }
    }

    private void resume() {
        isBusy = false;
        advance();
    }

    private void retryLater() {
        loop().schedule(this::resume, retryMillis, TimeUnit.MILLISECONDS);
        retryMillis = Math.min(2 * retryMillis, MAX_RETRY_MILLIS);
    }

    /** Whether the routing table has all members. With any other table, their messages would be dropped. */
    private boolean mayRoute() {
        boolean isInCluster = context.delivery().persistence().journal().node().isReplicated();
        needsCluster |= isInCluster;
        boolean mayRoute = handovers.isServing() && context.services().log().isOpen() && (isInCluster || !needsCluster);
        if (mayRoute && wasInterrupted) {
            rejoinDeadlineNanos = context.services().env().nanoTime() + REJOIN_NANOS;
        }
        wasInterrupted = !mayRoute;
        return mayRoute;
    }

    private void onRead(EndedInbox.Batch batch) {
        if (state != State.ACTIVE || !mayRoute()) {
            resume();
        } else if (handovers.passage().enter(() -> loop().execute(this::resume))) {
            passOn(batch);
        }
    }

    private void passOn(EndedInbox.Batch batch) {
        LogSwitch log = context.services().log();
        int generation = log.generation();
        Ticket ticket = new Ticket();
        ticket.add();
        List<EndedInbox.Entry> dropped = new ArrayList<>();
        long upTo = route(batch, ticket, dropped);
        // a node that leaves its cluster settles all tickets
        ticket.whenDone(() -> loop().execute(() -> {
            boolean isWhole = upTo == batch.upTo();
            if (state != State.OVER && log.isOpen() && log.generation() == generation) {
                drops.dropped(dropped, isWhole ? batch.unreadable() : 0);
                commit(upTo);
            }
            handovers.passage().leave();
            retryMillis = isWhole || upTo >= batch.entries().getFirst().number() ? RETRY_MILLIS : retryMillis;
            if (isWhole) {
                loop().afterInput(this::resume);
            } else {
                retryLater();
            }
        }));
        ticket.settle();
    }

    /** Returns the last record that is dealt with. It stops at an entry whose group may get a member again, or whose member must drain first. */
    private long route(EndedInbox.Batch batch, Ticket ticket, List<EndedInbox.Entry> dropped) {
        LoopDelivery delivery = context.delivery();
        delivery.catchUp();
        Set<SessionLoop> loops = new LinkedHashSet<>();
        long upTo = batch.upTo();
        for (EndedInbox.Entry entry : batch.entries()) {
            TopicFilter group = entry.share().isEmpty()
                    ? null
                    : TopicFilter.parse(entry.share()).orElse(null);
            SharedGroup.Member member =
                    group == null ? null : delivery.shared().successor(entry.message(), group, ended);
            if (member == null ? group != null && awaitsRejoin() : isClean(member) && member.isFull(context.env())) {
                upTo = entry.number() - 1;
                break;
            }
            if (member == null) {
                dropped.add(entry);
                continue;
            }
            delivery.shared().passOn(entry.message(), member, ticket);
            if (isClean(member) && member.local() != null) {
                loops.add(member.local().client().loop());
            }
        }
        // a clean member commits nothing, but must have seen this batch to say whether it is full
        for (SessionLoop other : loops) {
            ticket.add();
            delivery.after(other, () -> loop().execute(ticket::settle));
        }
        return upTo;
    }

    private boolean awaitsRejoin() {
        return context.env().nanoTime() - rejoinDeadlineNanos < 0;
    }

    /** Such a member would be disconnected if its queue outgrew its share of the memory. */
    private static boolean isClean(SharedGroup.Member member) {
        return member.client().expirySeconds() == 0;
    }

    private void commit(long upTo) {
        if (upTo > passedUpTo) {
            passedUpTo = upTo;
            // at once, because the journal may be waiting to close
            inbox.dropUpTo(upTo);
            reportProgress();
        }
    }

    private void finish() {
        boolean isComplete = firstGap() == RecordSet.NONE;
        close();
        if (id != 0) {
            handovers.replicas().onFinished(this, isComplete);
        }
    }

    private void close() {
        if (state != State.OVER) {
            state = State.OVER;
            inbox.clear();
            handovers.remove(this);
            drops.finished();
        }
    }
}
