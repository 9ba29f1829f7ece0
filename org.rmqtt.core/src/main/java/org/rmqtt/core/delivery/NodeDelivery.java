package org.rmqtt.core.delivery;

import java.util.List;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.journal.NodeJournal;
import org.rmqtt.core.limits.memory.MemoryBudget;
import org.rmqtt.core.routing.Routing;
import org.rmqtt.core.routing.SharedGroup;

/** The routers of all loops. */
public final class NodeDelivery implements SharedPicker {
    private final LoopDelivery[] all;
    private final NodeJournal journal;
    private final Backlog backlog;
    private volatile SharedPicker picker;
    private volatile SharedPicker override = (message, group) -> null;

    /** One router for each loop, and a budget for the messages that it holds. */
    public NodeDelivery(Environment env, List<SessionLoop> loops, Routing routing, MemoryBudget budget) {
        journal = new NodeJournal(env);
        routing.setStorage(journal::clusterCapacity);
        backlog = new Backlog();
        picker = new SharedStrategy(env, SharedStrategy.Kind.ROUND_ROBIN, SharedStrategy.STICKY_CACHE_DEFAULT);
        all = new LoopDelivery[loops.size()];
        for (SessionLoop loop : loops) {
            all[loop.index()] = new LoopDelivery(loop, all.length, routing, this, budget, journal, backlog);
        }
        for (LoopDelivery from : all) {
            for (LoopDelivery to : all) {
                from.connect(to);
            }
        }
    }

    /** The router of a loop, to be used on that loop. */
    public LoopDelivery on(SessionLoop loop) {
        return all[loop.index()];
    }

    /** What the node keeps over its restart. */
    public NodeJournal journal() {
        return journal;
    }

    /** Whoever keeps messages for clients that subscribe later. */
    public Backlog backlog() {
        return backlog;
    }

    /** Sets how shared groups choose; any thread. */
    public void setPicker(SharedPicker newPicker) {
        picker = newPicker;
    }

    /** Sets who is asked before that picker, and returns null to leave the choice to it; any thread. */
    public void setOverride(SharedPicker first) {
        override = first;
    }

    @Override
    public SharedGroup.Member pick(Message message, SharedGroup group) {
        SharedGroup.Member member = override.pick(message, group);
        return member == null ? picker.pick(message, group) : member;
    }

    @Override
    public boolean avoidsFull() {
        return picker.avoidsFull();
    }

    @Override
    public SharedGroup.Member pickInsteadOfFull(Message message, SharedGroup group) {
        SharedGroup.Member member = override.pickInsteadOfFull(message, group);
        return member == null ? picker.pickInsteadOfFull(message, group) : member;
    }

    /** Sets the peers of a broadcast cluster, or {@link BroadcastGroups#NONE}; any thread. */
    public void setBroadcastGroups(BroadcastGroups groups) {
        for (LoopDelivery each : all) {
            each.shared().setBroadcastGroups(groups);
        }
    }
}
