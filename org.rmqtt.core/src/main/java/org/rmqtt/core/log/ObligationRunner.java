package org.rmqtt.core.log;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.core.env.Environment;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.Command;
import org.rmqtt.state.CommandReply;
import org.rmqtt.state.Obligation;
import org.rmqtt.state.StateObserver;

/**
 * Carries out the obligations of this node when they are due: publishes wills, lets sessions expire. A will is reported as
 * done when everybody who is to have it has it, so that a crash before repeats it rather than losing it, and so that a
 * client which waits for that ({@link OpenWills}) publishes nothing that overtakes it. What the log does not take is
 * reported again. Told by the applier; works on the loops of the clients.
 */
public final class ObligationRunner implements StateObserver {
    /** Delays are cut into pieces of at most this length, so that an interval of 136 years is no problem. */
    private static final long LONGEST_WAIT_MILLIS = TimeUnit.DAYS.toMillis(1);

    private static final long RETRY_MILLIS = 2000;

    /** So many obligations are inspected in one turn after the rules have changed. */
    private static final int REVIEW_BATCH = 512;

    private final Environment env;
    private final long ownNode;
    private final OpenWills wills;
    private final Map<Long, Obligation> open = new ConcurrentHashMap<>();

    /**
     * The numbers of the wills that are being published, or reported as done. None begins a second time: by then its session may be
     * gone, which alone knows whether a DISCONNECT has discarded it.
     */
    private final Set<Long> inProgress = ConcurrentHashMap.newKeySet();

    /** What the present command has made begin; of the applier. */
    private final List<Runnable> begun = new ArrayList<>();

    /** Whether nothing begins for now, however due it is. */
    private volatile boolean held;

    /** No will waits as if it were earlier than this, whatever the clock of this node says. */
    private volatile long stateMillis;

    private volatile Predicate<String> outlivesExpiry = clientId -> false;

    private LogSwitch log;
    private Function<String, WillPublisher> publishers;

    /** Works for a node; idle until {@link #start}. */
    public ObligationRunner(Environment env, long ownNode, OpenWills wills) {
        this.env = env;
        this.ownNode = ownNode;
        this.wills = wills;
    }

    /**
     * Begins to work; on any thread, once, before the first command of a client.
     *
     * @param newPublishers who publishes the wills of a client; asked by the applier, before anything becomes of the session
     */
    public void start(LogSwitch commandLog, Function<String, WillPublisher> newPublishers) {
        log = commandLog;
        publishers = newPublishers;
    }

    /**
     * Finds the publishers for the wills of a state that is about to be installed. That removes the sessions which have moved, and
     * only they know whether their clients have sent DISCONNECT.
     */
    public Map<String, WillPublisher> publishersFor(BrokerState state) {
        Map<String, WillPublisher> found = new HashMap<>();
        state.obligations().stream()
                .filter(obligation -> obligation.isWill() && obligation.nodeId() == ownNode)
                .forEach(will -> found.computeIfAbsent(will.clientId(), publishers));
        return found;
    }

    /**
     * Another state takes the place of the one before.
     *
     * @param leftBehind wills of the old state that nobody else is going to publish
     */
    public void reset(BrokerState state, Collection<Obligation> leftBehind) {
        reset(state, leftBehind, Map.of());
    }

    /** The same with the result of {@link #publishersFor}. */
    public void reset(BrokerState state, Collection<Obligation> leftBehind, Map<String, WillPublisher> known) {
        Collection<Obligation> obligations = state.obligations();
        Set<Long> stay = new HashSet<>();
        obligations.stream().filter(each -> each.nodeId() == ownNode).forEach(each -> stay.add(each.number()));
        open.values().removeIf(each -> !stay.contains(each.number()));
        leftBehind.forEach(will -> stay.add(will.number()));
        inProgress.retainAll(stay);
        leftBehind.forEach(will -> publishSoon(will, publishers.apply(will.clientId())));
        wills.reset(obligations.stream().filter(Obligation::isWill).toList());
        long now = env.currentTimeMillis();
        obligations.forEach(obligation -> obliged(obligation, Math.max(now, state.timeMillis()), known));
        end(0);
    }

    /** Sets which sessions stay when their expiry is due; it is asked on a loop. */
    public void exemptFromExpiry(Predicate<String> clientIds) {
        outlivesExpiry = clientIds;
    }

    /** Begins nothing until {@link #release}: who is to get a will may not be there yet. Any thread. */
    public void hold() {
        held = true;
    }

    /** Begins what is due, in the order in which it was owed; any thread. */
    public void release() {
        if (held) {
            held = false;
            long now = env.currentTimeMillis();
            open.values().stream()
                    .sorted(Comparator.comparingLong(Obligation::id))
                    .forEach(obligation -> begin(obligation, publishers.apply(obligation.clientId()), now));
        }
    }

    @Override
    public void obliged(Obligation obligation, long timeMillis) {
        obliged(obligation, timeMillis, Map.of());
    }

    private void obliged(Obligation obligation, long timeMillis, Map<String, WillPublisher> known) {
        stateMillis = timeMillis;
        if (obligation.isWill()) {
            wills.add(obligation);
        }
        if (obligation.nodeId() != ownNode) {
            open.remove(obligation.id());
            return;
        }
        open.put(obligation.id(), obligation);
        if (!held) {
            String clientId = obligation.clientId();
            WillPublisher publisher = known.containsKey(clientId) ? known.get(clientId) : publishers.apply(clientId);
            begun.add(() -> begin(obligation, publisher, timeMillis));
        }
    }

    /** Not earlier: the journal may have a will in the record of its connection until then. */
    @Override
    public void end(long index) {
        if (!begun.isEmpty()) {
            begun.forEach(Runnable::run);
            begun.clear();
        }
    }

    private void begin(Obligation obligation, WillPublisher publisher, long timeMillis) {
        if (obligation.isWill() && obligation.dueMillis() <= timeMillis) {
            publishSoon(obligation, publisher);
        } else {
            publisher.loop().execute(() -> {
                await(obligation, publisher);
                dropIfDenied(obligation, publisher);
            });
        }
    }

    /** The rules have changed: drops the delayed wills that they deny, so that no other node or process publishes them. On that loop. */
    public void reviewWills(SessionLoop loop) {
        reviewWills(open.values().iterator(), loop);
    }

    private void reviewWills(Iterator<Obligation> left, SessionLoop loop) {
        for (int i = 0; i < REVIEW_BATCH && left.hasNext(); i++) {
            Obligation next = left.next();
            if (next.isWill()) {
                WillPublisher publisher = publishers.apply(next.clientId());
                publisher.loop().execute(() -> dropIfDenied(next, publisher));
            }
        }
        if (left.hasNext()) {
            loop.afterInput(() -> reviewWills(left, loop));
        }
    }

    private void dropIfDenied(Obligation obligation, WillPublisher publisher) {
        if (obligation.isWill() && !inProgress.contains(obligation.number())) {
            publisher.authorize(obligation, isAllowed -> {
                if (!isAllowed && inProgress.add(obligation.number())) {
                    report(obligation, publisher);
                }
            });
        }
    }

    @Override
    public void settled(Obligation obligation) {
        open.remove(obligation.id());
        if (obligation.isWill()) {
            inProgress.remove(obligation.number());
            wills.remove(obligation);
        }
    }

    private void await(Obligation obligation, WillPublisher publisher) {
        if (!obligation.equals(open.get(obligation.id()))) {
            return;
        }
        long wait = obligation.dueMillis() - Math.max(env.currentTimeMillis(), obligation.isWill() ? stateMillis : 0);
        if (wait > 0) {
            publisher
                    .loop()
                    .schedule(
                            () -> await(obligation, publisher),
                            Math.min(wait, LONGEST_WAIT_MILLIS),
                            TimeUnit.MILLISECONDS);
        } else if (obligation.isWill()) {
            publishUnlessCancelled(obligation, publisher);
        } else if (!outlivesExpiry.test(obligation.clientId())) {
            submit(
                    new Command.Expired(log.node(), obligation.clientId(), obligation.epoch(), env.currentTimeMillis()),
                    publisher.loop(),
                    () -> await(obligation, publisher));
        }
    }

    /**
     * The delay has passed, but this node may not have applied the claim of a client that has reconnected in time. A command
     * without an effect returns only when it has.
     */
    private void publishUnlessCancelled(Obligation will, WillPublisher publisher) {
        SessionLoop loop = publisher.loop();
        // no obligation has the id 0
        log.submit(new Command.Done(log.node(), 0), reply -> {
            if (reply instanceof CommandReply.Refused) {
                loop.schedule(() -> await(will, publisher), RETRY_MILLIS, TimeUnit.MILLISECONDS);
            } else if (will.equals(open.get(will.id())) && inProgress.add(will.number())) {
                loop.execute(() -> publish(will, publisher));
            }
        });
    }

    /** No claim discards a will that is due; but a DISCONNECT that has come does, even if nobody has read that yet. */
    private void publishSoon(Obligation will, WillPublisher publisher) {
        SessionLoop loop = publisher.loop();
        if (inProgress.add(will.number())) {
            loop.execute(() -> loop.afterInput(() -> publish(will, publisher)));
        }
    }

    private void publish(Obligation will, WillPublisher publisher) {
        publisher.authorize(will, isAllowed -> {
            if (isAllowed) {
                publisher.publish(will, () -> report(will, publisher));
            } else {
                report(will, publisher);
            }
        });
    }

    private void report(Obligation will, WillPublisher publisher) {
        if (!isOpen(will)) {
            inProgress.remove(will.number());
        }
        // checked again, because the applier may have given the will back to this node meanwhile
        if (isOpen(will)) {
            submit(new Command.Done(log.node(), will.id()), publisher.loop(), () -> report(will, publisher));
        }
    }

    /** The same id means something else in another log. */
    private boolean isOpen(Obligation will) {
        Obligation now = open.get(will.id());
        return now != null && now.number() == will.number();
    }

    private void submit(Command command, SessionLoop loop, Runnable again) {
        log.submit(command, reply -> {
            if (reply instanceof CommandReply.Refused) {
                loop.schedule(again, RETRY_MILLIS, TimeUnit.MILLISECONDS);
            }
        });
    }
}
