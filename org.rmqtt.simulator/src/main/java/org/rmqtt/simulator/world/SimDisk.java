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
 * by then. File names are durable at once: the journal's own tests cover those.
 */
public final class SimDisk {
    private static final long CAPACITY = 1L << 30;

    private final Scheduler scheduler;
    private final Dice dice;
    private final Coverage coverage;
    private final Map<String, SimFile> files = new TreeMap<>();
    private final int syncMicros;
    private int slowMillis;
    private boolean isFull;
    private long syncingUntil;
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
        this.coverage = coverage;
        this.scheduler = scheduler;
        this.dice = scheduler.dice().split();
        this.syncMicros = dice.between(100, 4000);
    }

    /** Each fsync takes up to so much longer; 0 ends that. */
    public void setSlow(int millis) {
        slowMillis = millis;
    }

    /** Whether writes fail for lack of space. */
    public void setFull(boolean full) {
        isFull = full;
    }

    /** Whether it is neither slow nor full. */
    public boolean isHealthy() {
        return slowMillis == 0 && !isFull;
    }

    /** Sets who sees the bytes of each write when they have become durable. */
    public void onDurable(Consumer<byte[]> listener) {
        onDurable = listener;
    }

    /** Brings what is durable up to the present time. */
    public void settle() {
        files.values().forEach(file -> file.settle(scheduler.now()));
    }

    /** Removes all files. */
    public void wipe() {
        files.clear();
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
        files.values().forEach(file -> file.settle(Long.MAX_VALUE));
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
        files.clear();
        snapshot.forEach((name, bytes) -> {
            SimFile file = new SimFile();
            file.cached.apply(new Change(0, bytes));
            file.durable.apply(new Change(0, bytes));
            onDurable.accept(bytes);
            files.put(name, file);
        });
    }

    /** How many bytes all files have. */
    public long size() {
        return files.values().stream().mapToLong(SimFile::size).sum();
    }

    /** The power goes: of each change that is not durable, all, none or a part remains. */
    public void losePower() {
        for (SimFile file : files.values()) {
            file.settle(scheduler.now());
            file.unsynced.removeIf(change -> change.issuedAt > scheduler.now());
            for (Change change : file.unsynced) {
                if (dice.oneIn(3)) {
                    file.durable.apply(change);
                } else if (change.bytes != null && dice.oneIn(3)) {
                    byte[] torn = Arrays.copyOf(change.bytes, dice.below(change.bytes.length + 1));
                    file.durable.apply(new Change(change.position, torn));
                }
            }
            file.unsynced.clear();
            onDurable.accept(file.durable.array);
            file.cached.array = file.durable.array.clone();
            file.cached.size = file.durable.size;
        }
    }

    /** The real journal on this disk, with its threads in a process. */
    public DiskJournal openJournal(SimProcess process, long quotaBytes, long segmentBytes) {
        return new DiskJournal(
                Directory::new,
                process.maxHeapBytes() / 16,
                quotaBytes,
                segmentBytes,
                name -> name.equals("rmqtt-journal") ? process.newBlockingThread(name) : process.newThread(name));
    }

    /** The journal records that are durable now, oldest first. Reads a copy of the files. */
    public List<byte[]> durableRecords() {
        SimDisk copy = new SimDisk(scheduler, new Coverage());
        files.forEach((name, file) -> {
            file.settle(scheduler.now());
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

        void settle(long time) {
            while (!unsynced.isEmpty() && unsynced.peek().durableAt <= time) {
                Change change = unsynced.remove();
                durable.apply(change);
                Optional.ofNullable(change.bytes).ifPresent(onDurable);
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
            if (isFull) {
                throw new IOException("No space left on device");
            }
            byte[] bytes = new byte[source.remaining()];
            source.get(bytes);
            change(new Change((int) position, bytes));
        }

        @Override
        public void read(ByteBuffer target, long position) {
            int from = (int) Math.min(position, cached.size);
            target.put(cached.array, from, Math.min(target.remaining(), cached.size - from));
        }

        @Override
        public long size() {
            return cached.size;
        }

        @Override
        public void truncate(long size) {
            change(new Change((int) size, null));
        }

        @Override
        public void force() {
            long nanos =
                    1000L * dice.between(syncMicros / 2, syncMicros) + dice.below(slowMillis + 1) * Scheduler.MILLIS;
            long done = scheduler.block(nanos);
            syncingUntil = Math.max(syncingUntil, done);
            unsynced.forEach(change -> change.durableAt = Math.min(change.durableAt, done));
            if (done < 0) {
                // this thread has seen the writes whose fsync is still running, and builds on them
                files.values().forEach(file -> file.settle(Long.MAX_VALUE - 1));
            }
            settle(scheduler.now());
        }

        @Override
        public void close() {
            // a file has no handle here
        }
    }

    private final class Directory implements Folder {
        @Override
        public List<String> names() {
            return List.copyOf(files.keySet());
        }

        @Override
        public StoredFile open(String name) {
            return files.get(name);
        }

        @Override
        public StoredFile create(String name) {
            files.put(name, new SimFile());
            return files.get(name);
        }

        @Override
        public void rename(String from, String to) {
            if (to.endsWith(".segment")) {
                coverage.add(Coverage.COMPACTION);
            }
            files.put(to, files.remove(from));
        }

        @Override
        public void delete(String name) {
            files.values().forEach(file -> file.settle(Long.MAX_VALUE - 1));
            files.remove(name);
        }

        @Override
        public void force() {
            // names are durable at once
        }

        @Override
        public long free() {
            return CAPACITY - size();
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
