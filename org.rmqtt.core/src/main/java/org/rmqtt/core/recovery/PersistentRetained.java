package org.rmqtt.core.recovery;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.api.journal.JournalRecord;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.store.RetainStore;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.journal.JournalAttachment;
import org.rmqtt.core.memory.Weight;
import org.rmqtt.core.retain.RetainedMessages;
import org.rmqtt.core.wire.WireEntries;
import org.rmqtt.core.wire.WireMessages;
import org.rmqtt.wire.KeptProto;

/**
 * The store of retained messages that the broker has itself: the journal of the node, unless a plug-in brings a store or the
 * settings want none. Any thread.
 */
public final class PersistentRetained implements PersistentPart, RetainStore {
    private final Environment env;
    private final RetainedMessages retained;

    /** The record of each topic. */
    private final Map<String, Long> records = new ConcurrentHashMap<>();

    /** What an earlier process has kept, by topic. Confined to the thread that brings the journal. */
    private final Map<String, Earlier> earlier = new LinkedHashMap<>();

    /** Its records that are out of date. */
    private final List<Long> outdated = new ArrayList<>();

    private volatile Journal journal;

    /** Guarded by this, as the next ones. */
    private boolean serves;

    private boolean isWanted = true;
    private boolean isReplaced;

    private record Earlier(long number, Message message) {}

    /** Keeps these messages as soon as there is a journal. */
    public PersistentRetained(Environment env, RetainedMessages retained) {
        this.env = env;
        this.retained = retained;
    }

    // ---- who keeps them

    /** Whether the settings want them to be kept. */
    public synchronized void setWanted(boolean wanted) {
        isWanted = wanted;
        arrange();
    }

    /** A store of a plug-in has all that there is and takes the place of this one, or there is none any more. */
    public synchronized void setReplaced(boolean replaced) {
        isReplaced = replaced;
        arrange();
    }

    private void arrange() {
        boolean should = journal != null && isWanted && !isReplaced;
        if (should && !serves) {
            serves = true;
            retained.useOwn(this);
        } else if (!should && serves) {
            serves = false;
            retained.useOwn(null);
            records.keySet().forEach(this::forget);
        }
    }

    // ---- the journal comes and goes

    @Override
    public boolean take(long number, KeptProto record) {
        if (record.getKindCase() != KeptProto.KindCase.RETAINED) {
            return false;
        }
        try {
            Message message = WireMessages.decode(record.getRetained());
            Earlier older = earlier.remove(message.topic());
            if (older != null) {
                outdated.add(older.number());
            }
            earlier.put(message.topic(), new Earlier(number, message));
            return true;
        } catch (InvalidProtocolBufferException e) {
            return false;
        }
    }

    @Override
    public synchronized void restore(JournalAttachment newJournal) {
        journal = newJournal;
        outdated.forEach(newJournal::drop);
        outdated.clear();
        arrange();
        // nobody wanted them
        earlier.values().forEach(each -> newJournal.drop(each.number()));
        earlier.clear();
    }

    @Override
    public synchronized void begin(JournalAttachment newJournal) {
        outdated.clear();
        earlier.clear();
        records.clear();
        journal = newJournal;
        arrange();
    }

    @Override
    public synchronized void end() {
        if (serves) {
            serves = false;
            retained.useOwn(null);
        }
        journal = null;
    }

    // ---- as a store

    @Override
    public void load(Consumer<Message> sink) {
        long now = env.currentTimeMillis();
        earlier.values().removeIf(each -> {
            boolean lives = !each.message().isExpired(now);
            if (lives) {
                // one that has been retained meanwhile is newer
                lives = records.putIfAbsent(each.message().topic(), each.number()) == null;
                sink.accept(each.message());
            }
            return lives;
        });
    }

    @Override
    public void store(Message message) {
        keepCurrent(message.topic());
    }

    @Override
    public void remove(String topic) {
        keepCurrent(topic);
    }

    /** Two loops may tell of changes of a topic in another order than they made them; what is there now counts. */
    private void keepCurrent(String topic) {
        Journal current = journal;
        if (current != null) {
            records.compute(topic, (same, old) -> {
                Message message = retained.kept(topic);
                Long number = message == null ? null : (Long) current.append(record(message));
                if (old != null) {
                    current.drop(old);
                }
                return number;
            });
        }
    }

    private void forget(String topic) {
        Journal current = journal;
        records.computeIfPresent(topic, (same, old) -> {
            if (current != null) {
                current.drop(old);
            }
            return null;
        });
    }

    private static JournalRecord record(Message message) {
        return new JournalRecord() {
            @Override
            public byte[] bytes() {
                return WireEntries.retained(message);
            }

            @Override
            public int weight() {
                return Weight.of(message);
            }
        };
    }
}
