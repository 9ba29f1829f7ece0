package org.rmqtt.core.keep;

import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.core.copies.CopyJournal;
import org.rmqtt.wire.KeptProto;

/** The copies of inboxes that this node has as a member of a cluster, over a restart. */
public final class KeptInboxCopies implements KeptPart {
    private final CopyJournal copies;
    private final Runnable writeLed;
    private final BooleanSupplier isMember;
    private Journal current;

    /**
     * Keeps what a node keeps for others. Sessions of this node begin after this part and end before it.
     *
     * @param writeLed gives the journal what this node's own sessions hold; returns when that is done
     * @param isMember whether anybody relies on the copies now
     */
    public KeptInboxCopies(CopyJournal copies, Runnable writeLed, BooleanSupplier isMember) {
        this.isMember = isMember;
        this.copies = copies;
        this.writeLed = writeLed;
    }

    @Override
    public boolean take(long number, KeptProto record) {
        return copies.restore(number, record);
    }

    @Override
    public void restore(Journal journal) {
        begin(journal);
    }

    @Override
    public void stay(Journal journal, LongConsumer records) {
        copies.stay(journal, records);
    }

    @Override
    public void begin(Journal journal) {
        current = journal;
    }

    /** By now whatever changes goes to the journal. */
    @Override
    public void settled() {
        if (current != null) {
            copies.use(current);
            writeLed.run();
            copies.name(current);
        }
    }

    /** By now nothing new goes to the journal. */
    @Override
    public void end() {
        if (isMember.getAsBoolean()) {
            copies.leave(current);
        }
        current = null;
    }
}
