package org.rmqtt.core.log;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.core.limits.memory.Holder;
import org.rmqtt.core.limits.memory.MemoryBudget;
import org.rmqtt.core.limits.memory.Weight;
import org.rmqtt.state.Obligation;

/**
 * The wills that any node still has to publish, as far as this node has applied the log. A client that comes back waits for
 * its own, so that what it publishes then comes after them. Written by the applier; read on any loop.
 */
public final class OpenWills {
    private static final long[] NONE = {};

    private final Map<String, long[]> owed = new ConcurrentHashMap<>();
    private final MemoryBudget memory;

    /** What they take of the memory; the applier's. */
    private long bytes;

    /** Guarded by itself. */
    private final Map<String, List<Waiting>> waiting = new HashMap<>();

    /** One connection that waits. Confined to its loop but for what is final. */
    private static final class Waiting {
        final long index;
        final SessionLoop loop;
        final Runnable then;
        private boolean isOver;

        Waiting(long index, SessionLoop loop, Runnable then) {
            this.index = index;
            this.loop = loop;
            this.then = then;
        }

        void goOn() {
            if (!isOver) {
                isOver = true;
                then.run();
            }
        }
    }

    /** No wills yet; they count in the memory for messages. */
    public OpenWills(MemoryBudget memory) {
        this.memory = memory;
    }

    /**
     * Goes on when the wills are published that a client has left up to an index: at once if there is none. Call it when that
     * index is applied; if it is a claim, the wills that it discards are no longer owed.
     *
     * @param loop where the caller is, and where it goes on
     * @param limitMillis how long it waits at most
     */
    public void whenPublished(String clientId, long index, SessionLoop loop, long limitMillis, Runnable then) {
        Waiting caller = new Waiting(index, loop, then);
        synchronized (waiting) {
            if (isOwed(clientId, index)) {
                waiting.computeIfAbsent(clientId, id -> new ArrayList<>(1)).add(caller);
                loop.schedule(() -> giveUp(clientId, caller), limitMillis, TimeUnit.MILLISECONDS);
                return;
            }
        }
        caller.goOn();
    }

    /** Whether a will is pending that a client has left up to an index. */
    public boolean isOwed(String clientId, long index) {
        long[] ids = owed.get(clientId);
        return ids != null && Arrays.stream(ids).anyMatch(id -> id < Obligation.firstId(index + 1));
    }

    private void giveUp(String clientId, Waiting caller) {
        synchronized (waiting) {
            waiting.computeIfPresent(clientId, (id, all) -> all.remove(caller) && all.isEmpty() ? null : all);
        }
        caller.goOn();
    }

    /** A will is owed; told again when another node owes it, or at another time. */
    void add(Obligation will) {
        if (!isKnown(will)) {
            count(Weight.of(will.will()));
        }
        owed.merge(
                will.clientId(),
                new long[] {will.id()},
                (old, id) -> LongStream.concat(Arrays.stream(old), Arrays.stream(id))
                        .distinct()
                        .toArray());
    }

    /** A will is published, or no longer owed. */
    void remove(Obligation will) {
        if (isKnown(will)) {
            count(-Weight.of(will.will()));
        }
        owed.computeIfPresent(will.clientId(), (client, ids) -> {
            long[] left = Arrays.stream(ids).filter(id -> id != will.id()).toArray();
            return left.length == 0 ? null : left;
        });
        release(will.clientId());
    }

    /** The wills of another state take the place of those before. */
    void reset(Collection<Obligation> wills) {
        owed.clear();
        count(-bytes);
        wills.forEach(this::add);
        List<String> clients;
        synchronized (waiting) {
            clients = List.copyOf(waiting.keySet());
        }
        clients.forEach(this::release);
    }

    private boolean isKnown(Obligation will) {
        return Arrays.stream(owed.getOrDefault(will.clientId(), NONE)).anyMatch(id -> id == will.id());
    }

    private void count(long more) {
        bytes += more;
        memory.add(Holder.WILLS, more);
    }

    private void release(String clientId) {
        synchronized (waiting) {
            waiting.computeIfPresent(clientId, (id, all) -> {
                all.removeIf(each -> {
                    boolean free = !isOwed(clientId, each.index);
                    if (free) {
                        each.loop.execute(each::goOn);
                    }
                    return free;
                });
                return all.isEmpty() ? null : all;
            });
        }
    }
}
