package org.rmqtt.core.recovery;

import com.google.protobuf.InvalidProtocolBufferException;
import org.rmqtt.core.journal.JournalAttachment;
import org.rmqtt.core.retain.RetainedJournal;
import org.rmqtt.core.retain.RetainedMessages;
import org.rmqtt.wire.KeptProto;
import org.rmqtt.wire.codec.WireMessages;

/** Persists retained messages in the node's journal, unless a plug-in brings a store or the settings want none. Any thread. */
public final class PersistentRetained implements PersistentPart {

    private final RetainedJournal retained;

    /** Null unless a journal is being scanned. Confined to the threads that bring the journal. */
    private RetainedJournal.Recovery recovery;

    /** Guarded by this, as the next field. */
    private boolean isWanted = true;

    private boolean isReplaced;

    /** Persists these messages as soon as there is a journal. */
    public PersistentRetained(RetainedMessages retained) {
        this.retained = retained.journal();
    }

    /** Whether the settings want them to be persisted. May block. */
    public synchronized void setWanted(boolean wanted) {
        isWanted = wanted;
        retained.setPersistent(isWanted && !isReplaced);
    }

    /** A store of a plug-in has all that there is and takes the place of this one, or there is none any more. May block. */
    public synchronized void setReplaced(boolean replaced) {
        isReplaced = replaced;
        retained.setPersistent(isWanted && !isReplaced);
    }

    @Override
    public void beginScan(JournalAttachment journal) {
        recovery = retained.recovery();
    }

    @Override
    public boolean take(long number, KeptProto record) {
        if (record.hasRetainedWatermarks()) {
            recovery.add(number, record.getRetainedWatermarks());
            return true;
        }
        if (record.hasTombstone()) {
            recovery.add(number, record.getTombstone());
            return true;
        }
        if (record.getKindCase() != KeptProto.KindCase.RETAINED) {
            return false;
        }
        try {
            recovery.add(
                    number,
                    WireMessages.decode(record.getRetained()),
                    record.getRetainedVersionTime(),
                    record.getRetainedVersionNode(),
                    record.getRetainedSeenWrite());
            return true;
        } catch (InvalidProtocolBufferException e) {
            return false;
        }
    }

    @Override
    public void restore(JournalAttachment journal) {
        retained.restore(journal, recovery);
        recovery = null;
    }

    @Override
    public void suspend(boolean isForGood) {
        retained.suspend();
    }

    @Override
    public void resume() {
        retained.resume();
    }

    @Override
    public boolean isInMemory() {
        return retained.isInMemory();
    }
}
