package org.rmqtt.session.storage.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/**
 * A disk that keeps its word and not a bit more. When the power goes, of what was not forced some is there, some is not and some is
 * there in part, whatever came first; the same holds for names. A force that fails has lost what it was to write. All of it follows
 * from a seed.
 */
final class SimulatedDisk {
    private static final int SECTOR = 512;

    /** The power has gone: nobody gets anything from the disk before {@link #restart}. */
    static final class PowerLoss extends Error {
        private static final long serialVersionUID = 1;
    }

    /** A write, or the end of a file if there are no bytes. */
    private record Change(int position, byte[] bytes) {}

    private static final class Content {
        private byte[] now = new byte[0];
        private byte[] forced = new byte[0];
        private final List<Change> changes = new ArrayList<>();

        private static byte[] apply(byte[] to, Change change) {
            if (change.bytes() == null) {
                return Arrays.copyOf(to, change.position());
            }
            byte[] changed = Arrays.copyOf(to, Math.max(to.length, change.position() + change.bytes().length));
            System.arraycopy(change.bytes(), 0, changed, change.position(), change.bytes().length);
            return changed;
        }
    }

    private final Random random;
    private Map<String, Content> names = new HashMap<>();
    private Map<String, Content> forcedNames = new HashMap<>();

    /** What names stood for since the last force, null for nothing. */
    private final Map<String, List<Content>> changedNames = new HashMap<>();

    private boolean isOff;

    /** Steps until the power goes; below 0 for never. */
    private int stepsLeft = -1;

    private long capacity = Long.MAX_VALUE;
    private boolean failsToForce;

    /** What other threads do while somebody waits for the disk. */
    private Runnable meanwhile = () -> {};

    SimulatedDisk(Random random) {
        this.random = random;
    }

    void losePowerAfter(int steps) {
        stepsLeft = steps;
    }

    void capacity(long bytes) {
        capacity = bytes;
    }

    void failToForce(boolean fails) {
        failsToForce = fails;
    }

    void meanwhile(Runnable action) {
        meanwhile = action;
    }

    long size() {
        return names.values().stream().mapToLong(content -> content.now.length).sum();
    }

    private void step() {
        if (stepsLeft == 0) {
            isOff = true;
        }
        if (isOff) {
            throw new PowerLoss();
        }
        stepsLeft--;
        Runnable others = meanwhile;
        meanwhile = () -> {};
        others.run();
        meanwhile = others;
    }

    /** The power goes, and comes again. */
    void restart() {
        Set<String> all = new HashSet<>(forcedNames.keySet());
        all.addAll(changedNames.keySet());
        Map<String, Content> found = new HashMap<>();
        for (String name : all.stream().sorted().toList()) {
            List<Content> choice = new ArrayList<>(changedNames.getOrDefault(name, List.of()));
            choice.add(forcedNames.get(name));
            Content content = choice.get(random.nextInt(choice.size()));
            if (content != null) {
                found.put(name, content);
            }
        }
        found.values().stream().distinct().forEach(this::loseSome);
        names = found;
        forcedNames = new HashMap<>(found);
        changedNames.clear();
        goOn();
    }

    /** Only the process has ended: the system still has all that it wrote. */
    void goOn() {
        isOff = false;
        stepsLeft = -1;
        capacity = Long.MAX_VALUE;
        failsToForce = false;
        meanwhile = () -> {};
    }

    private void loseSome(Content content) {
        byte[] left = content.forced;
        for (Change change : content.changes) {
            int fate = random.nextInt(4);
            if (fate == 0 && change.bytes() != null) {
                int from = Math.min(change.bytes().length, random.nextInt(change.bytes().length / SECTOR + 1) * SECTOR);
                int to = Math.min(change.bytes().length, from + SECTOR * random.nextInt(8));
                left = Content.apply(
                        left, new Change(change.position() + from, Arrays.copyOfRange(change.bytes(), from, to)));
            } else if (fate > 1) {
                left = Content.apply(left, change);
            }
        }
        content.now = left;
        content.forced = left;
        content.changes.clear();
    }

    /** Turns a bit of a file over. */
    void damage(String name, int position) {
        names.get(name).now[position] ^= (byte) (1 << random.nextInt(8));
    }

    Folder folder() {
        return new SimulatedFolder();
    }

    private void change(String name, Content content) {
        if (content == null) {
            names.remove(name);
        } else {
            names.put(name, content);
        }
        changedNames.computeIfAbsent(name, each -> new ArrayList<>()).add(content);
    }

    private final class SimulatedFolder implements Folder {
        @Override
        public List<String> names() {
            step();
            return names.keySet().stream().sorted().toList();
        }

        @Override
        public StoredFile open(String name) {
            step();
            return new SimulatedFile(names.get(name));
        }

        @Override
        public StoredFile create(String name) {
            step();
            Content content = names.get(name);
            if (content == null) {
                content = new Content();
                change(name, content);
            } else {
                content.now = new byte[0];
                content.changes.add(new Change(0, null));
            }
            return new SimulatedFile(content);
        }

        @Override
        public void rename(String from, String to) {
            step();
            Content content = names.get(from);
            change(from, null);
            change(to, content);
        }

        @Override
        public void delete(String name) {
            step();
            if (names.containsKey(name)) {
                change(name, null);
            }
        }

        @Override
        public void force() throws IOException {
            step();
            if (failsToForce) {
                throw new IOException("the folder cannot be forced");
            }
            forcedNames = new HashMap<>(names);
            changedNames.clear();
        }

        @Override
        public long free() {
            return capacity == Long.MAX_VALUE ? capacity : capacity - size();
        }

        @Override
        public long total() {
            return capacity;
        }

        @Override
        public String where(String name) {
            return "simulated/" + name;
        }

        @Override
        public void close() {}
    }

    private final class SimulatedFile implements StoredFile {
        private final Content content;

        SimulatedFile(Content content) {
            this.content = content;
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            step();
            long room = capacity == Long.MAX_VALUE ? capacity : capacity - size();
            byte[] bytes = new byte[(int) Math.max(0, Math.min(source.remaining(), room))];
            boolean isAll = bytes.length == source.remaining();
            source.get(bytes);
            Change change = new Change((int) position, bytes);
            content.changes.add(change);
            content.now = Content.apply(content.now, change);
            if (!isAll) {
                throw new IOException("No space left on device");
            }
        }

        @Override
        public void read(ByteBuffer target, long position) {
            step();
            int from = (int) Math.min(position, content.now.length);
            target.put(content.now, from, Math.min(target.remaining(), content.now.length - from));
        }

        @Override
        public long size() {
            return content.now.length;
        }

        @Override
        public void truncate(long size) {
            step();
            Change change = new Change((int) size, null);
            content.changes.add(change);
            content.now = Content.apply(content.now, change);
        }

        @Override
        public void force() throws IOException {
            step();
            if (failsToForce) {
                // the system forgets that this was not written, and a later force says nothing of it
                content.changes.removeIf(change -> random.nextBoolean());
                content.changes.forEach(change -> content.forced = Content.apply(content.forced, change));
                content.changes.clear();
                throw new IOException("Input/output error");
            }
            content.changes.forEach(change -> content.forced = Content.apply(content.forced, change));
            content.changes.clear();
        }

        @Override
        public void close() {}
    }
}
