package org.rmqtt.core.cluster.replication;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.rmqtt.core.log.StateLog;
import org.rmqtt.state.Command;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.CommandReply;

/**
 * Other copies for inboxes: the nodes are filled, then a command names them for many inboxes at once. Confined like its
 * {@link ReplicaPlacement}.
 */
final class PlacementChanges {
    /** A command names the copies of so many inboxes at most. */
    static final int IN_COMMAND = 1000;

    /** So many inboxes are filled at a time, and as many let go of a silent copy. */
    static final int AT_ONCE = 4000;

    private final PrimaryInboxes led;
    private final StateLog log;
    private final Consumer<Runnable> later;
    private final Consumer<String> now;
    private final Consumer<String> again;
    private final Map<String, Change> changes = new HashMap<>();
    private final Line withSecond = new Line();
    private final Line alone = new Line();
    private final Line awaited = new Line();
    private final Map<Set<Long>, List<Change>> filled = new LinkedHashMap<>();

    /** Inboxes that may reckon with copies that no command has named, by the configuration that these were to follow. */
    private final Map<String, Long> unsure = new HashMap<>();

    /** A change of one inbox, until the outcome of its command is known. */
    private static final class Change {
        final String clientId;
        final long configuration;
        final Set<Long> nodes;
        boolean isAwaited;
        boolean isFilled;
        long backfillUpTo;

        Change(String clientId, long configuration, Set<Long> nodes) {
            this.clientId = clientId;
            this.configuration = configuration;
            this.nodes = nodes;
        }
    }

    private static final class Line {
        final Map<String, Change> waiting = new LinkedHashMap<>();
        int underWay;
    }

    /**
     * No changes yet.
     *
     * @param later takes what comes on other threads, and runs it where everything runs
     * @param now is told of clients whose inboxes have other copies, and may lack more
     * @param again is told of those that have to be looked at once more, but not at once, since something has failed
     */
    PlacementChanges(
            PrimaryInboxes led, StateLog log, Consumer<Runnable> later, Consumer<String> now, Consumer<String> again) {
        this.led = led;
        this.log = log;
        this.later = later;
        this.now = now;
        this.again = again;
    }

    private Line line(Change change) {
        if (change.isAwaited) {
            return awaited;
        }
        return change.nodes.size() > 1 ? withSecond : alone;
    }

    /** The change of an inbox, if that has not begun, does not wait for those of idle inboxes. */
    void prioritize(String clientId) {
        Change change = changes.get(clientId);
        if (change != null && !change.isAwaited && line(change).waiting.remove(clientId) != null) {
            change.isAwaited = true;
            awaited.waiting.put(clientId, change);
        }
    }

    /** These nodes are to keep an inbox instead of those that the state names. */
    void want(String clientId, long configuration, Set<Long> nodes) {
        Change old = changes.get(clientId);
        boolean isKnown = old != null && old.configuration == configuration && old.nodes.equals(nodes);
        if (!isKnown && drop(clientId)) {
            Change change = new Change(clientId, configuration, nodes);
            changes.put(clientId, change);
            line(change).waiting.put(clientId, change);
        }
    }

    /** All is well as it is; false if a command is under way all the same. */
    boolean drop(String clientId) {
        Change old = changes.get(clientId);
        if (old != null && !old.isFilled) {
            remove(old);
            again.accept(clientId);
        }
        return old == null || !old.isFilled;
    }

    /** A command must follow each change that has begun: only that makes a node drop what it has received. */
    private void remove(Change change) {
        if (changes.remove(change.clientId, change)) {
            Line line = line(change);
            if (line.waiting.remove(change.clientId) == null) {
                line.underWay--;
                unsure.put(change.clientId, change.configuration);
            }
        }
    }

    /** Whether any command has to name the copies, so that the inbox knows again who they are. */
    boolean isUnsure(String clientId, long configuration) {
        Long old = unsure.get(clientId);
        if (old != null && old != configuration) {
            unsure.remove(clientId);
        }
        return old != null && old == configuration;
    }

    /** The client has no inbox here any more. */
    void forget(String clientId) {
        drop(clientId);
        unsure.remove(clientId);
    }

    /** Forgets everything. */
    void clear() {
        changes.clear();
        filled.clear();
        unsure.clear();
        for (Line line : List.of(awaited, alone, withSecond)) {
            line.waiting.clear();
            line.underWay = 0;
        }
    }

    /**
     * Begins what there is room for, and names what is filled.
     *
     * @param nodes those that are there, by id
     */
    void proceed(NodeRef own, Map<Long, NodeRef> nodes) {
        begin(awaited);
        begin(alone);
        begin(withSecond);
        List<List<Change>> groups = List.copyOf(filled.values());
        filled.clear();
        for (List<Change> group : groups) {
            for (int from = 0; from < group.size(); from += IN_COMMAND) {
                name(own, nodes, group.subList(from, Math.min(from + IN_COMMAND, group.size())));
            }
        }
    }

    private void begin(Line line) {
        Iterator<Change> each = line.waiting.values().iterator();
        while (each.hasNext() && line.underWay < AT_ONCE) {
            Change change = each.next();
            each.remove();
            line.underWay++;
            led.fill(
                    change.clientId,
                    change.configuration,
                    change.nodes,
                    result -> later.accept(() -> filled(change, result)));
        }
    }

    private void filled(Change change, long result) {
        boolean isFilled = result != PrimaryInboxes.FAILED;
        boolean isWanted = changes.get(change.clientId) == change;
        if (isFilled && isWanted) {
            change.isFilled = true;
            change.backfillUpTo = result;
            filled.computeIfAbsent(change.nodes, nodes -> new ArrayList<>()).add(change);
        } else if (isFilled) {
            unsure.put(change.clientId, change.configuration);
            again.accept(change.clientId);
        } else if (isWanted) {
            remove(change);
            again.accept(change.clientId);
        }
    }

    private void name(NodeRef own, Map<Long, NodeRef> nodes, List<Change> some) {
        Set<Long> wanted = some.get(0).nodes;
        if (!nodes.keySet().containsAll(wanted)) {
            // it has gone in this moment
            isOver(some, again);
            return;
        }
        List<NodeRef> copies = wanted.stream().sorted().map(nodes::get).toList();
        List<Command.Inbox> inboxes = some.stream()
                .map(each -> new Command.Inbox(each.clientId, each.configuration, each.backfillUpTo))
                .toList();
        log.submit(
                new Command.Keep(own, copies, inboxes),
                reply -> later.accept(() -> isOver(some, reply instanceof CommandReply.Changed ? now : again)));
    }

    /** Whatever the reply was, the state says what has become of each. */
    private void isOver(List<Change> some, Consumer<String> next) {
        for (Change each : some) {
            remove(each);
            unsure.put(each.clientId, each.configuration);
            next.accept(each.clientId);
        }
    }
}
