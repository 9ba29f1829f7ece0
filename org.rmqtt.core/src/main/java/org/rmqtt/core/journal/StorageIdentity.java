package org.rmqtt.core.journal;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.api.journal.JournalRecord;
import org.rmqtt.core.env.Environment;
import org.rmqtt.wire.KeptProto;
import org.rmqtt.wire.KeptStorageProto;
import org.rmqtt.wire.KeptWitnessProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Says whether this node's storage still has everything that the node has confirmed as a replica. Thread-safe.
 *
 * <p>The storage has a random <em>number</em>; a node that joins with another one is removed from all replica sets. It takes a new
 * number when its journal reports damage or lacks records of a replica that is needed, when the last process went on without the journal, or when it is behind its own
 * <em>version</em>. That version rises about once a second while the content changes. Other nodes persist it as witnesses, which is
 * how a directory that was restored from a snapshot is recognised.
 */
public final class StorageIdentity {
    private static final Logger LOG = LoggerFactory.getLogger("org.rmqtt.core.replication.StorageIdentity");

    private final Environment env;
    private final Map<Long, Version> witnessed = new TreeMap<>();

    /** The records that the next one replaces. */
    private final List<Long> records = new ArrayList<>();

    /** What the last process has left; null if that is nothing. */
    private KeptStorageProto recovered;

    /** Null while there is none. */
    private JournalAttachment journal;

    private Version written;

    private Version synced;

    /** The losses of the journal that the number takes into account. */
    private long losses;

    /** Those of the last journal when it was restored. A read may find more before it is attached, since recovery verifies no payload. */
    private long restoredLosses;

    /** Whether there are other nodes, which may have what this one loses. */
    private boolean hasPeers;

    private boolean isAnnounced;
    private boolean isSuspended;
    private boolean hasWitnessedMore;
    private volatile boolean isSuspect;

    /** A version of one storage. */
    public record Version(long store, long version) {
        /** Nothing is known. */
        public static final Version NONE = new Version(0, 0);
    }

    /** An identity with a new number, until a journal is restored. */
    public StorageIdentity(Environment env) {
        this.env = env;
        renew();
    }

    private void renew() {
        written = new Version(env.randomLong() | 1, 0);
        synced = written;
    }

    /** The number of the storage, or without a journal of the process. A journal that comes later does not change it. */
    public synchronized long announce() {
        isAnnounced = true;
        if (!checkDamage() && isDamaged()) {
            losses = journal.losses();
            suspect("it is damaged");
            write(false);
        }
        return written.store();
    }

    /** Whether the journal has found damage since the number was announced. */
    private boolean isDamaged() {
        return journal != null && journal.losses() > losses;
    }

    /** Sets whether there are other nodes. If so, damage restarts this node, and they repair it. Called with each heartbeat. */
    public synchronized void setHasPeers(boolean has) {
        hasPeers = has;
        checkDamage();
    }

    private boolean checkDamage() {
        if (journal == null) {
            return false;
        }
        journal.tolerate(hasPeers ? losses : Long.MAX_VALUE);
        return journal.checkDamage();
    }

    /** Whether the storage was found to be damaged or outdated. */
    public boolean isSuspect() {
        return isSuspect;
    }

    // ---- the journal

    /** Takes a record of an earlier process; false if it is of another kind. */
    public synchronized boolean take(long number, KeptProto record) {
        if (!record.hasStore() && !record.hasStorage()) {
            return false;
        }
        // release b10a2f72 stored only the number
        recovered = record.hasStorage()
                ? record.getStorage()
                : KeptStorageProto.newBuilder().setStore(record.getStore()).build();
        records.add(number);
        return true;
    }

    /** Whether a record has the number that this process uses. */
    public synchronized boolean isOwn(KeptProto record) {
        return record.hasStorage() && record.getStorage().getStore() == written.store();
    }

    /** All records have been taken. */
    public synchronized void restore(Journal from) {
        restoredLosses = from.losses();
        if (isAnnounced) {
            return;
        }
        KeptStorageProto found = Objects.requireNonNullElse(recovered, KeptStorageProto.getDefaultInstance());
        found.getWitnessedList()
                .forEach(each -> witnessed.put(each.getNode(), new Version(each.getStore(), each.getVersion())));
        if (from.losses() > found.getLosses()) {
            suspect("it is damaged");
        } else if (found.getIncomplete()) {
            suspect("the previous process continued without it");
        } else if (recovered != null) {
            written = new Version(found.getStore(), found.getVersion());
            synced = written;
        }
    }

    /** Another journal is about to be scanned. */
    public synchronized void beginScan() {
        records.clear();
        recovered = null;
    }

    /** A journal is about to be used. If it is damaged, not even its first reads may finish. */
    public synchronized void guard(JournalAttachment newJournal) {
        newJournal.tolerate(hasPeers ? restoredLosses : Long.MAX_VALUE);
    }

    /** The journal has all inboxes of this node, and carries the identity from now on. */
    public synchronized void attach(JournalAttachment newJournal) {
        journal = newJournal;
        losses = restoredLosses;
        resume();
    }

    /** The journal has been given all changes that were made while it was suspended. */
    public synchronized void resume() {
        isSuspended = false;
        write(false);
        checkDamage();
    }

    /** The journal is about to be suspended; {@code isIncomplete} if the node will confirm changes without it. */
    public synchronized void suspend(boolean isIncomplete) {
        if (isIncomplete || isDamaged()) {
            write(isIncomplete);
        }
        isSuspended = true;
    }

    /** The node confirms changes without its journal. That may not say so, but witnesses will know a version that it lacks. */
    public synchronized void continueInMemory() {
        written = new Version(written.store(), written.version() + 1);
        synced = written;
    }

    /** Tells the next process that a journal, which this one does not use, lacks confirmed changes. */
    public synchronized void markIncomplete(Journal other) {
        other.append(record(true));
    }

    /** The known losses as the journal counts them. It is below the journal's count until an incomplete replica is announced. */
    private long storedLosses() {
        return journal == null ? losses : losses - journal.incompleteReplicas();
    }

    private JournalRecord record(boolean isIncomplete) {
        KeptStorageProto.Builder proto = KeptStorageProto.newBuilder()
                .setStore(written.store())
                .setVersion(written.version())
                .setLosses(storedLosses())
                .setIncomplete(isIncomplete);
        witnessed.forEach((node, its) -> proto.addWitnessed(KeptWitnessProto.newBuilder()
                .setNode(node)
                .setStore(its.store())
                .setVersion(its.version())));
        return KeptProto.newBuilder().setStorage(proto).build()::toByteArray;
    }

    private void write(boolean isIncomplete) {
        if (journal == null || isSuspended) {
            return;
        }
        long record = journal.replaceQuietly(records, record(isIncomplete));
        records.clear();
        records.add(record);
        hasWitnessedMore = false;
        Version version = written;
        journal.whenKept(() -> env.schedule(() -> synced(version), 0));
    }

    /** Not on the journal's thread, which must not wait for a lock. */
    private synchronized void synced(Version version) {
        if (version.store() == written.store() && version.version() > synced.version()) {
            synced = version;
        }
    }

    // ---- versions

    /** Persists a new version if anything has changed, and returns the last one that is synced; called with each heartbeat. */
    public synchronized Version advance() {
        boolean hasChanged = journal != null && journal.takeChanged();
        if (hasChanged) {
            written = new Version(written.store(), written.version() + 1);
        }
        if (hasChanged || hasWitnessedMore) {
            write(false);
        }
        return synced;
    }

    /** Another node has announced a version of its storage. */
    public synchronized void witness(long node, Version its) {
        Version known = witnessed(node);
        if (its.store() != 0 && (its.store() != known.store() || its.version() > known.version())) {
            witnessed.put(node, its);
            hasWitnessedMore = true;
        }
    }

    /** The last version that another node has announced. */
    public synchronized Version witnessed(long node) {
        return witnessed.getOrDefault(node, Version.NONE);
    }

    /** A witness has said which version of this node's storage it knows; before this node joins. */
    public synchronized void compare(long witness, Version known) {
        if (known.store() == written.store() && known.version() > written.version()) {
            suspect("it has version " + written.version() + ", but node " + witness + " has seen version "
                    + known.version());
            write(false);
        }
    }

    private void suspect(String why) {
        isSuspect = true;
        renew();
        LOG.warn("The session storage is not trusted as a replica: {}. In a cluster, other nodes repair it", why);
    }
}
