package org.rmqtt.core.broker;

import java.util.Map;
import java.util.Optional;
import org.rmqtt.core.journal.JournalAttachment;
import org.rmqtt.core.journal.NodeJournal;
import org.rmqtt.core.limits.memory.MemoryBudget;
import org.rmqtt.core.limits.memory.PeerLimit;
import org.rmqtt.core.limits.memory.StateBudget;
import org.rmqtt.core.limits.memory.StateWeight;
import org.rmqtt.core.session.SessionViews;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Measures the client state of a node for its {@link StateBudget}, and reports the result. Any thread, except {@link #sample}. */
final class StateMeter implements StateBudget.Usage {

    private static final Logger LOG = LoggerFactory.getLogger("org.rmqtt.core.memory.StateBudget");

    private static final int ALARM_PERCENT = 80;
    private static final int CLEAR_PERCENT = 75;

    private final Broker broker;
    private volatile long index;
    private volatile boolean isAlarmed;

    StateMeter(Broker broker) {
        this.broker = broker;
    }

    @Override
    public long replicated() {
        return broker.routing().weight();
    }

    @Override
    public long sessions() {
        return broker.registry().weight() + broker.broadcast().weight();
    }

    @Override
    public long index() {
        return index;
    }

    @Override
    public long overhead() {
        return broker.cluster().isMember() ? StateWeight.RAFT_SERVER : 0;
    }

    @Override
    public PeerLimit peers() {
        return broker.cluster().isMember()
                ? broker.cluster().peerLimit()
                : broker.broadcast().peerLimit();
    }

    /** Once a second, on one thread. */
    void sample() {
        if (broker.journal().isRecovering()) {
            // a smaller budget could refuse retained messages that were stored under a larger one
            return;
        }
        MemoryBudget memory = broker.memory();
        NodeJournal node = broker.nodeDelivery().journal();
        JournalAttachment journal = node.current();
        index = journal == null
                ? 0
                : StateWeight.index(journal.indexWeight(StateWeight.JOURNAL_RECORD), node.isReplicated())
                        + journal.indexBytes();
        node.setIndexFull(isIndexFull());
        memory.state().sampleFill();
        long before = memory.limit();
        memory.state().resizeMessageBudget();
        if (memory.limit() < before && memory.isTight()) {
            SessionViews.shed(broker.registry().all());
        }
        boolean wasAlarmed = isAlarmed;
        isAlarmed = percent() >= (wasAlarmed ? CLEAR_PERCENT : ALARM_PERCENT);
        if (isAlarmed && !wasAlarmed) {
            LOG.warn("Memory limit is near: {}", describe());
        } else if (wasAlarmed && !isAlarmed) {
            LOG.info("Client state is back at {}% of its memory limit", percent());
        }
    }

    private boolean isIndexFull() {
        return broker.memory().state().isIndexFull() || peers().isIndexFull();
    }

    private long percent() {
        StateBudget budget = broker.memory().state();
        return budget.used() * 100 / Math.max(1, budget.limit());
    }

    /** The text of the alarm, from 80 % of the limit. */
    Optional<String> alarm() {
        return isAlarmed ? Optional.of(describe()) : Optional.empty();
    }

    private String describe() {
        StateBudget budget = broker.memory().state();
        long limit = budget.limit();
        return "client state uses " + (budget.used() >> 20) + " of " + (limit >> 20) + " MB"
                + (limit < budget.ownLimit() ? ", a limit set by node " + peers().node() : "")
                + (isIndexFull()
                        ? "; new sessions, subscriptions and QoS 1 and 2 messages are refused"
                        : "; at the limit, new sessions and subscriptions are refused")
                + ". Delete sessions or increase the heap";
    }

    void addGauges(Map<String, Long> gauges) {
        StateBudget budget = broker.memory().state();
        gauges.put("memory.state.max", budget.limit());
        gauges.put("memory.state.used", budget.used());
        gauges.put("memory.state.replicated", replicated());
        gauges.put("memory.state.sessions", sessions());
        gauges.put("memory.state.connections", budget.connections());
        gauges.put("memory.state.index", index);
    }
}
