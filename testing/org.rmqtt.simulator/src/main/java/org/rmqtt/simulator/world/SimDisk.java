package org.rmqtt.simulator.world;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.rmqtt.session.storage.disk.DiskJournal;
import org.rmqtt.session.storage.disk.Folder;
import org.rmqtt.session.storage.disk.StoredFile;
import org.rmqtt.simulator.kernel.Dice;
import org.rmqtt.simulator.kernel.Scheduler;
import org.rmqtt.simulator.kernel.SimProcess;

/**
 * The disk of a node; it outlives the node's processes. An fsync takes time, and a power loss leaves any part of what was not synced
 * by then. The same holds for file names, which need an fsync of the directory.
 */
public final class SimDisk {
    private static final long CAPACITY = 1L << 30;
    private static final int SECTOR_BYTES = 512;

    private final Scheduler scheduler;
    private final Dice dice;
    private final Coverage coverage;
    private final Map<String, SimFile> files = new TreeMap<>();
    private final Map<String, SimFile> durableFiles = new TreeMap<>();
    private final Deque<NameChange> unsyncedNames = new ArrayDeque<>();
    private final int syncMicros;
    private final SimVolume volume;

    /** See {@link #strict}. */
    private boolean isStrict;

    private Runnable beforeCall = () -> {};
    private int slowMillis;
    private boolean isFull;

    /** What other programs leave to the journal. */
    private long usableBytes = CAPACITY;

    private int syncFailurePercent;
    private int directoryCallsUntilDeath;
    private Runnable death = () -> {};
    private long syncingUntil;
    private long fsyncs;
    private long bytesRead;

    /** When the last slow fsync returns, which may be after the fault has ended. */
    private long slowUntil;

    private Consumer<byte[]> onDurable = bytes -> {};

    /** A write, or a truncation if there are no bytes. */
    private static final class Change {
        final int position;
        final byte[] bytes;
        long durableAt = Long.MAX_VALUE;

        /** A thread runs ahead of the clock while it waits for an fsync; what it writes then has not happened before this time. */
        long issuedAt;

        Change(int position, byte[] bytes) {
            this.position = position;
            this.bytes = bytes;
        }
    }

    /** An atomic change of the directory. It removes one name and gives a file another; either may be null. */
    private final class NameChange {
        final String removed;
        final String added;
        final SimFile file;
        final long issuedAt = scheduler.block(0);
        long durableAt = Long.MAX_VALUE;

        NameChange(String removed, String added, SimFile file) {
            this.removed = removed;
            this.added = added;
            this.file = file;
        }

        void applyTo(Map<String, SimFile> directory) {
            Optional.ofNullable(removed).ifPresent(directory::remove);
            Optional.ofNullable(added).ifPresent(name -> directory.put(name, file));
        }
    }

    private static final class Bytes {
        byte[] array = {};
        int size;

        void apply(Change change) {
            int end = change.position + (change.bytes == null ? 0 : change.bytes.length);
            if (end > array.length) {
                array = Arrays.copyOf(array, 2 * end);
            }
            if (change.bytes != null) {
                System.arraycopy(change.bytes, 0, array, change.position, change.bytes.length);
            } else if (end < size) {
                Arrays.fill(array, end, size, (byte) 0);
            }
            size = change.bytes == null ? end : Math.max(size, end);
        }
    }

    SimDisk(Scheduler scheduler, Coverage coverage) {
        this.volume = new SimVolume(scheduler);
        this.coverage = coverage;
        this.scheduler = scheduler;
        this.dice = scheduler.dice().split();
        this.syncMicros = dice.between(100, 4000);
    }

    /**
     * A disk outside any cluster, whose fsyncs take no time. It promises less than that of a node: a power loss may keep any sectors of a
     * write and either half of a rename, a failed fsync may lose a truncation, and a write that does not fit is partly done.
     */
    public static SimDisk strict(long seed) {
        SimDisk disk = new SimDisk(new Scheduler(seed), new Coverage());
        disk.isStrict = true;
        return disk;
    }

    /** Its directory, for a caller outside any simulated process. */
    public Folder directory() {
        return new Directory(() -> {});
    }

    /** Sets what runs before each call that reads or changes a file or the directory. If it throws, the call has no effect. */
    public void beforeEachCall(Runnable action) {
        beforeCall = action;
    }

    /** The volume that it is on. */
    public SimVolume volume() {
        return volume;
    }

    /** The time of the calling thread, which runs ahead of the clock while it blocks. */
    private long threadNanos() {
        return Math.max(scheduler.now(), scheduler.block(0));
    }

    /** Each fsync takes up to so much longer; 0 ends that. */
    public void setSlow(int millis) {
        slowMillis = millis;
    }

    /** Whether writes fail for lack of space. */
    public void setFull(boolean full) {
        isFull = full;
    }

    /** Another program takes all free space. What the journal frees afterwards can be written again. */
    public void fillUp() {
        limitFreeSpace(0);
    }

    /** Another program takes all free space but so many bytes; {@link Long#MAX_VALUE} ends that. */
    public void limitFreeSpace(long bytes) {
        usableBytes = size() + Math.min(bytes, CAPACITY - size());
    }

    /** So many percent of the fsyncs fail. As on Linux, the data of a failed one stays in the cache and is never written. */
    public void setSyncFailures(int percent) {
        syncFailurePercent = percent;
    }

    /** Runs an action that ends the process just before its n-th next change or fsync of the directory; 0 cancels that. */
    public void dieAtDirectoryCall(int count, Runnable action) {
        directoryCallsUntilDeath = count;
        death = action;
    }

    /** Whether it is neither slow, full nor failing. */
    public boolean isHealthy() {
        return slowMillis == 0
                && volume.isHealthy()
                && scheduler.now() >= slowUntil
                && !isFull
                && syncFailurePercent == 0;
    }

    /** Sets who sees the bytes of each write when they and the name of their file have become durable. */
    public void onDurable(Consumer<byte[]> listener) {
        onDurable = listener;
    }

    /** Brings what is durable up to the present time. */
    public void settle() {
        settle(scheduler.now());
    }

    private void settle(long time) {
        durableFiles.values().forEach(file -> file.settle(time));
        files.values().forEach(file -> file.settle(time));
        while (!unsyncedNames.isEmpty() && unsyncedNames.peek().durableAt <= time) {
            NameChange change = unsyncedNames.remove();
            change.applyTo(durableFiles);
            Optional.ofNullable(change.file).ifPresent(SimFile::onNameDurable);
        }
    }

    /** Completes the fsyncs that are still running: a thread that does not model blocking has seen their results. */
    private void finishRunningSyncs() {
        settle(Long.MAX_VALUE - 1);
    }

    /** How many fsyncs of files and directories there have been. */
    public long fsyncs() {
        return fsyncs;
    }

    /** How many bytes have been read from all files. */
    public long bytesRead() {
        return bytesRead;
    }

    /** Blocks for an fsync; returns when it is done, or -1 if it is instant. */
    private long sync(long bytes) {
        fsyncs++;
        long nanos = 1000L * dice.between(syncMicros / 2, syncMicros) + dice.below(slowMillis + 1) * Scheduler.MILLIS;
        nanos += volume.transferMillis(bytes) * Scheduler.MILLIS;
        long done = scheduler.block(nanos + volume.delayMillis(threadNanos() / Scheduler.MILLIS) * Scheduler.MILLIS);
        syncingUntil = Math.max(syncingUntil, done);
        slowUntil = slowMillis == 0 && volume.isHealthy() ? slowUntil : syncingUntil;
        if (done < 0) {
            finishRunningSyncs();
        }
        return done;
    }

    private boolean syncFails() {
        return syncFailurePercent > 0 && dice.below(100) < syncFailurePercent;
    }

    /** Removes all files. */
    public void wipe() {
        files.clear();
        durableFiles.clear();
        unsyncedNames.clear();
    }

    /** How a disk that is not in use goes bad. */
    public enum Rot {
        /** A bit of a segment is flipped. */
        FLIP,
        /** A segment loses its end. */
        TRUNCATE,
        /** A segment is removed. */
        REMOVE
    }

    /** Damages a segment, after everything has been written back. */
    public void rot(Rot how) {
        restore(snapshot());
        damage(how);
        restore(snapshot());
    }

    /** Flips a bit of a segment under the running process, in the cache and on the disk. */
    public void rotWhileRunning() {
        writeBack();
        damage(Rot.FLIP);
        writeBack();
    }

    /** The same for a bit inside the first occurrence of a text. */
    public void flipInside(String text) {
        for (SimFile file : files.values()) {
            int position = new String(file.cached.array, StandardCharsets.ISO_8859_1).indexOf(text);
            if (position >= 0) {
                file.flip(position);
                writeBack();
                return;
            }
        }
        throw new IllegalArgumentException("no file has " + text);
    }

    private void writeBack() {
        settle(Long.MAX_VALUE);
    }

    private void damage(Rot how) {
        List<String> segments = files.keySet().stream()
                .filter(name -> name.endsWith(".segment") && files.get(name).size() > 0)
                .toList();
        if (segments.isEmpty()) {
            return;
        }
        String name = dice.pick(segments);
        SimFile file = files.get(name);
        // from the end, where the records are that still matter
        int position =
                file.cached.size - 1 - dice.below(Math.min(file.cached.size, dice.pick(List.of(500, 5000, 500_000))));
        switch (how) {
            case FLIP -> file.flip(position);
            case TRUNCATE -> file.truncate(position);
            case REMOVE -> files.remove(name);
        }
    }

    /** A copy of all files as they are now. */
    public Map<String, byte[]> snapshot() {
        Map<String, byte[]> copy = new TreeMap<>();
        files.forEach((name, file) -> copy.put(name, Arrays.copyOf(file.cached.array, file.cached.size)));
        return copy;
    }

    /** Replaces all files by a {@link #snapshot}. */
    public void restore(Map<String, byte[]> snapshot) {
        wipe();
        snapshot.forEach((name, bytes) -> {
            SimFile file = new SimFile();
            file.cached.apply(new Change(0, bytes));
            file.durable.apply(new Change(0, bytes));
            file.onNameDurable();
            files.put(name, file);
            durableFiles.put(name, file);
        });
    }

    /** How many bytes all files have. */
    public long size() {
        return files.values().stream().mapToLong(SimFile::size).sum();
    }

    /** The power goes: of each change that is not durable, all, none or a part remains. */
    public void losePower() {
        settle();
        unsyncedNames.stream()
                .filter(change -> change.issuedAt <= scheduler.now() && dice.oneIn(2))
                .forEach(change -> change.applyTo(durableFiles));
        unsyncedNames.clear();
        files.clear();
        files.putAll(durableFiles);
        for (SimFile file : files.values()) {
            file.unsynced.removeIf(change -> change.issuedAt > scheduler.now());
            for (Change change : file.unsynced) {
                if (dice.oneIn(3)) {
                    file.durable.apply(change);
                } else if (change.bytes != null && dice.oneIn(3)) {
                    file.durable.apply(tear(change));
                }
            }
            file.unsynced.clear();
            file.onNameDurable();
            file.cached.array = file.durable.array.clone();
            file.cached.size = file.durable.size;
        }
    }

    private Change tear(Change write) {
        int end = dice.below(write.bytes.length + 1);
        int start = isStrict ? SECTOR_BYTES * dice.below(end / SECTOR_BYTES + 1) : 0;
        return new Change(write.position + start, Arrays.copyOfRange(write.bytes, start, end));
    }

    /** The real journal on this disk, with its threads in a process. */
    public DiskJournal openJournal(SimProcess process, long quotaBytes, long segmentBytes) {
        return new DiskJournal(
                () -> new Directory(process::unwindIfKilled),
                process.maxHeapBytes() / 16,
                quotaBytes,
                segmentBytes,
                name -> name.equals("rmqtt-journal") ? process.newBlockingThread(name) : process.newThread(name),
                this::threadNanos);
    }

    /** The journal records that are durable now, oldest first. Reads a copy of the files. */
    public List<byte[]> durableRecords() {
        SimDisk copy = new SimDisk(scheduler, new Coverage());
        settle();
        durableFiles.forEach((name, file) -> {
            SimFile twin = copy.new SimFile();
            twin.change(new Change(0, Arrays.copyOf(file.durable.array, file.durable.size)));
            copy.files.put(name, twin);
        });
        SimProcess reader = new SimProcess(scheduler, "reader", 0);
        List<byte[]> records = new ArrayList<>();
        try {
            copy.openJournal(reader, CAPACITY, CAPACITY).recover((number, record) -> records.add(record));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            reader.kill();
        }
        return records;
    }

    private final class SimFile implements StoredFile {
        final Bytes cached = new Bytes();
        final Bytes durable = new Bytes();
        final Deque<Change> unsynced = new ArrayDeque<>();
        boolean hasDurableName;

        void onNameDurable() {
            hasDurableName = true;
            onDurable.accept(durable.array);
        }

        void settle(long time) {
            while (!unsynced.isEmpty() && unsynced.peek().durableAt <= time) {
                Change change = unsynced.remove();
                durable.apply(change);
                if (hasDurableName && change.bytes != null) {
                    onDurable.accept(change.bytes);
                }
            }
        }

        void flip(int position) {
            change(new Change(position, new byte[] {(byte) (cached.array[position] ^ 4)}));
        }

        private void change(Change change) {
            change.issuedAt = syncingUntil;
            cached.apply(change);
            unsynced.add(change);
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            beforeCall.run();
            long room = usableBytes < CAPACITY ? usableBytes - SimDisk.this.size() + size() - position : CAPACITY;
            if (isFull || source.remaining() > room) {
                if (isStrict && !isFull && room > 0) {
                    writeBytes(source, (int) room, position);
                }
                throw new IOException("No space left on device");
            }
            writeBytes(source, source.remaining(), position);
        }

        private void writeBytes(ByteBuffer source, int count, long position) {
            byte[] bytes = new byte[count];
            source.get(bytes);
            change(new Change((int) position, bytes));
        }

        @Override
        public void read(ByteBuffer target, long position) {
            beforeCall.run();
            int from = (int) Math.min(position, cached.size);
            int count = Math.min(target.remaining(), cached.size - from);
            bytesRead += count;
            target.put(cached.array, from, count);
        }

        @Override
        public long size() {
            return cached.size;
        }

        @Override
        public void truncate(long size) {
            beforeCall.run();
            change(new Change((int) size, null));
        }

        @Override
        public void force() throws IOException {
            beforeCall.run();
            long done = sync(unsynced.stream()
                    .filter(change -> change.durableAt == Long.MAX_VALUE && change.bytes != null)
                    .mapToLong(change -> change.bytes.length)
                    .sum());
            if (syncFails()) {
                unsynced.removeIf(change ->
                        change.durableAt == Long.MAX_VALUE && (isStrict || change.bytes != null) && dice.oneIn(2));
                throw new IOException("Input/output error");
            }
            unsynced.forEach(change -> change.durableAt = Math.min(change.durableAt, done));
            settle(scheduler.now());
        }

        @Override
        public void close() {
            // a file has no handle here
        }
    }

    private final class Directory implements Folder {
        private final Runnable unwindIfKilled;

        Directory(Runnable unwindIfKilled) {
            this.unwindIfKilled = unwindIfKilled;
        }

        private void dieIfDue() {
            if (directoryCallsUntilDeath > 0 && --directoryCallsUntilDeath == 0) {
                coverage.add(Coverage.DEATH_IN_DIRECTORY_CHANGE);
                death.run();
                unwindIfKilled.run();
            }
        }

        private void change(String removed, String added, SimFile file) {
            if (scheduler.block(0) < 0) {
                finishRunningSyncs();
            }
            dieIfDue();
            NameChange change = new NameChange(removed, added, file);
            change.applyTo(files);
            unsyncedNames.add(change);
        }

        @Override
        public List<String> names() {
            beforeCall.run();
            return List.copyOf(files.keySet());
        }

        @Override
        public StoredFile open(String name) {
            beforeCall.run();
            return files.get(name);
        }

        @Override
        public StoredFile create(String name) {
            beforeCall.run();
            if (isStrict && files.containsKey(name)) {
                files.get(name).change(new Change(0, null));
            } else {
                change(null, name, new SimFile());
            }
            return files.get(name);
        }

        @Override
        public void rename(String from, String to) {
            beforeCall.run();
            if (to.endsWith(".segment")) {
                coverage.add(Coverage.COMPACTION);
            }
            if (isStrict) {
                change(null, to, files.get(from));
                change(from, null, null);
            } else {
                change(from, to, files.get(from));
            }
        }

        @Override
        public void delete(String name) {
            beforeCall.run();
            change(name, null, null);
        }

        @Override
        public void force() throws IOException {
            beforeCall.run();
            dieIfDue();
            long done = sync(0);
            if (syncFails()) {
                throw new IOException("Input/output error");
            }
            unsyncedNames.forEach(change -> change.durableAt = Math.min(change.durableAt, done));
            settle();
        }

        @Override
        public long free() {
            return usableBytes - size();
        }

        @Override
        public long total() {
            return CAPACITY;
        }

        @Override
        public String where(String name) {
            return "simulated/" + name;
        }

        @Override
        public void close() {
            // there is no lock to release
        }
    }
}
