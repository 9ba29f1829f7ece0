package org.rmqtt.core.delivery;

import java.util.List;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.journal.NodeJournal;
import org.rmqtt.core.memory.MemoryBudget;
import org.rmqtt.core.routing.Routing;
import org.rmqtt.core.routing.SharedGroup;

/** The routers of all loops. */
public final class NodeDelivery implements SharedPicker {
    private final LoopDelivery[] all;
    private final NodeJournal journal = new NodeJournal();
    private final Backlog backlog = new Backlog();
    private volatile SharedPicker picker =
            new SharedStrategy(SharedStrategy.Kind.ROUND_ROBIN, SharedStrategy.STICKY_CACHE_DEFAULT);

    /** One router for each loop, with the usual share of the heap for messages. */
    public NodeDelivery(List<SessionLoop> loops, Routing routing) {
        this(loops, routing, MemoryBudget.ofHeap());
    }

    /** One router for each loop, and a budget for the messages that it holds. */
    public NodeDelivery(List<SessionLoop> loops, Routing routing, MemoryBudget budget) {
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

    @Override
    public SharedGroup.Member pick(Message message, SharedGroup group) {
        return picker.pick(message, group);
    }
}
