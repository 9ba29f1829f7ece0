package org.rmqtt.session.storage.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.simulator.world.SimDisk;
import org.rmqtt.test.support.Seeds;

/**
 * Processes that use one journal after the other, on a disk that loses power, has no room or fails, held against a map: what is
 * found is what there was after some write, and never before the last one that was told of.
 */
class CrashTest {
    private static final int PROCESSES = 12;
    private static final int STEPS = 120;
    private static final int SEGMENT_BYTES = 24 * 1024;

    /** Unwinds the caller of a disk that has lost power. */
    private static final class PowerLoss extends Error {
        private static final long serialVersionUID = 1;
    }

    @Test
    void findsWhatWasThereAfterSomeWrite() {
        for (long seed : Seeds.rounds("rmqtt.seeds", 40)) {
            try {
                new Story(seed).run();
            } catch (AssertionError | RuntimeException | IOException e) {
                throw new AssertionError("-Drmqtt.seed=" + seed + " -Drmqtt.seeds=1", e);
            }
        }
    }

    @Test
    void aFailedFsyncAtShutdownLeavesNoHoleAfterALaterPowerLoss() throws IOException {
        for (long seed : Seeds.rounds("rmqtt.seeds", 40)) {
            SimDisk disk = SimDisk.strict(seed);
            List<String> damages = new ArrayList<>();
            open(disk, damages).finish(1);
            SegmentStore failing = open(disk, damages);
            disk.setSyncFailures(100);
            assertThatIOException().isThrownBy(() -> failing.finish(1));
            disk.setSyncFailures(0);

            open(disk, damages).finish(1);
            disk.losePower();
            open(disk, damages);

            assertThat(damages).as("seed " + seed).isEmpty();
        }
    }

    /** The fsync that fails is that of a record, or that of a new segment's header. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void whatIsRecoveredAfterAFailedFsyncSurvivesAPowerLoss(boolean hasSegment) throws IOException {
        for (long seed : Seeds.rounds("rmqtt.seeds", 40)) {
            SimDisk disk = SimDisk.strict(seed);
            List<String> damages = new ArrayList<>();
            GroupCommit groups = new GroupCommit(open(disk, damages), 0);
            if (hasSegment) {
                writeRecord(groups);
            }
            disk.setSyncFailures(100);
            assertThatIOException().isThrownBy(() -> writeRecord(groups));
            disk.setSyncFailures(0);

            SegmentStore next = new SegmentStore(disk.directory(), new Counts(damages::add));
            writeRecord(new GroupCommit(next, next.open()));
            List<Long> recovered = numbers(next);
            disk.losePower();

            assertThat(numbers(open(disk, damages))).as("seed " + seed).isEqualTo(recovered);
            assertThat(damages).as("seed " + seed).isEmpty();
        }
    }

    private static void writeRecord(GroupCommit groups) throws IOException {
        groups.intake().append(() -> new byte[1]);
        groups.turn(SEGMENT_BYTES);
    }

    private static List<Long> numbers(SegmentStore store) throws IOException {
        List<Long> numbers = new ArrayList<>();
        store.visit((number, record) -> numbers.add(number));
        return numbers;
    }

    @Test
    void anEarlierSegmentThatIsTruncatedInsideItsHeaderIsDamage() throws IOException {
        SimDisk disk = SimDisk.strict(1);
        List<String> damages = new ArrayList<>();
        SegmentStore store = open(disk, damages);
        store.write(Group.empty(1), 1);
        store.write(Group.empty(2), 1);
        Folder folder = disk.directory();
        folder.open(folder.names().get(0)).truncate(Header.BYTES - 500);

        open(disk, damages);

        assertThat(damages).hasSize(1);
    }

    private static SegmentStore open(SimDisk disk, List<String> damages) throws IOException {
        SegmentStore store = new SegmentStore(disk.directory(), new Counts(damages::add));
        store.open();
        return store;
    }

    private static final class Story {
        private final Random random;
        private final SimDisk disk;
        private final RecordReader reader = new RecordReader(16 * 1024);

        /** What is kept if nothing is lost. */
        private Map<Long, Integer> model = new TreeMap<>();

        /** What may be found after a crash, each with what was told by then. */
        private List<Map<Long, Integer>> possible = new ArrayList<>(List.of(Map.of()));

        private SegmentStore store;
        private GroupCommit groups;
        private long lastNumber;

        /** The last number of a record that was written. */
        private long lastWritten;

        private int told;
        private int asked;
        private boolean isWriting;

        /** Negative for never. */
        private int callsUntilPowerLoss = -1;

        /** Whether other threads work before each call of the disk. */
        private boolean runsOthers;

        Story(long seed) {
            random = new Random(seed);
            disk = SimDisk.strict(seed);
            disk.beforeEachCall(this::beforeCall);
        }

        private void beforeCall() {
            if (callsUntilPowerLoss == 0) {
                throw new PowerLoss();
            }
            callsUntilPowerLoss--;
            if (runsOthers) {
                runsOthers = false;
                others();
                runsOthers = true;
            }
        }

        private void endFaults() {
            callsUntilPowerLoss = -1;
            disk.limitFreeSpace(Long.MAX_VALUE);
            disk.setSyncFailures(0);
        }

        private void losePower() {
            disk.losePower();
            endFaults();
        }

        void run() throws IOException {
            for (int process = 0; process < PROCESSES; process++) {
                try {
                    begin();
                    if (random.nextInt(3) > 0) {
                        callsUntilPowerLoss = random.nextInt(300);
                    }
                    for (int step = 0; step < STEPS; step++) {
                        step();
                    }
                    end();
                } catch (PowerLoss e) {
                    isWriting = false;
                    losePower();
                }
            }
        }

        private void begin() throws IOException {
            if (random.nextInt(10) == 0) {
                callsUntilPowerLoss = random.nextInt(20);
            }
            store = new SegmentStore(disk.directory(), new Counts(damage -> {}));
            long last = store.open();
            Map<Long, Integer> found = new TreeMap<>();
            store.visit((number, record) -> found.put(number, content(record)));
            assertThat(possible).as("what may be found").contains(found);
            assertThat(last).isGreaterThanOrEqualTo(lastWritten);
            lastNumber = last;
            endFaults();
            groups = new GroupCommit(store, last);
            model = found;
            possible = new ArrayList<>(List.of(Map.copyOf(found)));
            asked = 0;
            told = 0;
        }

        /** In order, killed, or without power. */
        private void end() throws IOException {
            switch (random.nextInt(3)) {
                case 0 -> {
                    endFaults();
                    turn();
                    store.finish(groups.intake().last());
                    assertThat(possible).hasSize(1);
                }
                case 1 -> endFaults();
                default -> losePower();
            }
        }

        private void step() throws IOException {
            switch (random.nextInt(20)) {
                case 0, 1, 2, 3 -> turn();
                case 4 -> compact();
                case 5 -> read();
                case 6 -> trouble();
                default -> change();
            }
        }

        private void change() {
            int kind = random.nextInt(400);
            if (kind == 0) {
                groups.intake().clear();
                model.clear();
            } else if (kind < 170 && !model.isEmpty()) {
                long number = any();
                groups.intake().drop(number);
                model.remove(number);
            } else if (kind < 180) {
                // some that were dropped already, and some that nobody has been given yet
                long number = lastNumber - 10 + random.nextInt(100);
                groups.intake().drop(number);
                model.remove(number);
            } else if (kind < 200) {
                int place = ++asked;
                groups.intake().call(() -> {
                    assertThat(place).isEqualTo(told + 1);
                    told = place;
                });
            } else {
                int content = random.nextInt();
                long number = groups.intake().append(() -> record(content));
                assertThat(number).isGreaterThan(lastNumber);
                lastNumber = number;
                model.put(number, content);
            }
        }

        private long any() {
            List<Long> numbers = List.copyOf(model.keySet());
            // old ones most of the time, as from a queue
            int from = random.nextInt(numbers.size());
            return numbers.get(random.nextInt(from + 1));
        }

        /** Records of all sizes, the same for the same content. */
        private static byte[] record(int content) {
            int size = 4 + (content & 0xFF) + ((content & 0xF00) == 0 ? (content >>> 16) * 2 : 0);
            byte[] record = new byte[size];
            new Random(content).nextBytes(record);
            record[0] = (byte) content;
            record[1] = (byte) (content >> 8);
            record[2] = (byte) (content >> 16);
            record[3] = (byte) (content >> 24);
            return record;
        }

        private static int content(byte[] record) {
            int content = record[0] & 0xFF | (record[1] & 0xFF) << 8 | (record[2] & 0xFF) << 16 | record[3] << 24;
            assertThat(record).isEqualTo(record(content));
            return content;
        }

        private void turn() {
            if (isWriting) {
                return;
            }
            isWriting = true;
            Map<Long, Integer> state = new HashMap<>(model);
            int tellable = asked;
            possible.add(state);
            try {
                groups.turn(SEGMENT_BYTES);
                possible = new ArrayList<>(List.of(state));
                assertThat(told).isEqualTo(tellable);
                lastWritten = state.keySet().stream()
                        .mapToLong(number -> number)
                        .max()
                        .orElse(lastWritten);
            } catch (IOException e) {
                assertThat(e).hasMessageMatching("No space.*|Input.*");
            }
            isWriting = false;
        }

        private void compact() throws IOException {
            try {
                runsOthers = true;
                while (store.compact(SEGMENT_BYTES, random.nextBoolean())) {
                    read();
                }
            } catch (IOException e) {
                assertThat(e).hasMessageMatching("No space.*|Input.*");
                assertThat(disk.directory().names())
                        .as("files after a failed compaction")
                        .noneMatch(Compactor::isUnfinished);
            } finally {
                runsOthers = false;
            }
        }

        /** What happens while a segment is written anew. */
        private void others() {
            if (random.nextInt(4) == 0) {
                change();
            } else if (random.nextInt(30) == 0) {
                turn();
            }
        }

        private void read() {
            for (int i = 0; i < 5 && !model.isEmpty(); i++) {
                long number = any();
                byte[] record = groups.read(number, reader);
                if (model.containsKey(number)) {
                    assertThat(record).as("record %d", number).isNotNull();
                    assertThat(content(record)).isEqualTo(model.get(number));
                }
            }
            assertThat(groups.read(lastNumber + 1, reader)).isNull();
        }

        private void trouble() {
            disk.limitFreeSpace(random.nextInt(3) == 0 ? random.nextInt(20_000) : Long.MAX_VALUE);
            disk.setSyncFailures(random.nextInt(8) == 0 ? 100 : 0);
        }
    }
}
