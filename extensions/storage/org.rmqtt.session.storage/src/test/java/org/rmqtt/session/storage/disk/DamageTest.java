package org.rmqtt.session.storage.disk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Files that were cut, damaged or emptied: what is not damaged is found. */
class DamageTest {
    private static final String SEGMENT = "0000000000000001.segment";

    @TempDir
    Path folder;

    private Path file;

    @BeforeEach
    void nameTheFile() {
        file = folder.resolve(SEGMENT);
    }

    private DiskJournal journal() {
        return new DiskJournal(() -> new HastyFolder(new DiskFolder(folder, 0)), 1 << 20, 0);
    }

    private List<String> found() throws IOException {
        List<String> found = new ArrayList<>();
        try (DiskJournal journal = journal()) {
            journal.recover((number, record) -> found.add(new String(record, UTF_8)));
        }
        return found;
    }

    /** Writes groups of records; gives the bytes of the file after each, as if the process had been killed then. */
    private List<byte[]> write(int groups, int recordsInOne) throws IOException {
        List<byte[]> files = new ArrayList<>();
        try (DiskJournal journal = journal()) {
            journal.recover((number, record) -> {});
            for (int group = 0; group < groups; group++) {
                for (int i = 0; i < recordsInOne; i++) {
                    byte[] record = ("record " + group + "." + i).getBytes(UTF_8);
                    journal.append(() -> record);
                }
                CompletableFuture<Void> kept = new CompletableFuture<>();
                journal.whenKept(() -> kept.complete(null));
                kept.orTimeout(1, TimeUnit.MINUTES).join();
                files.add(Files.readAllBytes(file));
            }
        }
        return files;
    }

    private static List<String> records(int groups, int recordsInOne) {
        return IntStream.range(0, groups)
                .boxed()
                .flatMap(group -> IntStream.range(0, recordsInOne).mapToObj(i -> "record " + group + "." + i))
                .toList();
    }

    @Test
    void aTornEndCostsWhatWasBeingWritten() throws IOException {
        List<byte[]> files = write(2, 3);
        byte[] whole = files.get(1);
        int first = files.get(0).length;
        for (int length = first; length <= whole.length; length++) {
            Files.write(file, Arrays.copyOf(whole, length));
            assertThat(found())
                    .as("%d of %d bytes", length, whole.length)
                    .isEqualTo(records(length < whole.length ? 1 : 2, 3));
        }
    }

    @Test
    void aHeaderThatWasBeingWrittenIsNoDamage() throws IOException {
        byte[] whole = write(1, 1).get(0);
        for (int length : new int[] {0, 1, 63, 64, 4095, 4096, 4159}) {
            Files.write(file, Arrays.copyOf(whole, length));
            assertThat(found()).as("%d bytes", length).isEmpty();
            assertThat(folder.resolve(SEGMENT + ".damaged")).doesNotExist();
        }
    }

    @Test
    void aDamagedByteCostsOneRecord() throws IOException {
        write(3, 4);
        // closed in order, so that the last group is known to have been whole
        byte[] whole = Files.readAllBytes(file);
        List<String> all = records(3, 4);
        for (int position = 0; position < whole.length; position += position < 4100 ? 200 : 3) {
            byte[] damaged = whole.clone();
            damaged[position] ^= 0x10;
            Files.write(file, damaged);
            List<String> found = found();
            assertThat(all).as("byte %d", position).containsAll(found);
            assertThat(found).as("byte %d", position).hasSizeGreaterThanOrEqualTo(all.size() - 1);
        }
    }

    @Test
    void anEmptyFileAmongOthersIsSaidAndKept() throws IOException {
        write(1, 2);
        Files.copy(file, folder.resolve("0000000000000002.segment"));
        Files.write(file, new byte[0]);
        assertThat(found()).isEqualTo(records(1, 2));
        assertThat(folder.resolve(SEGMENT + ".damaged")).isEmptyFile();
    }

    /** Opens and closes the journal; gives its losses, and how much damage it has reported. */
    private List<Long> losses() throws IOException {
        try (DiskJournal journal = journal()) {
            journal.recover((number, record) -> {});
            journal.append(() -> new byte[1]);
            return List.of(journal.losses(), journal.counters().get("storage.damaged"));
        }
    }

    @Test
    void aSegmentThatHasLostSyncedGroupsIsOneLoss() throws IOException {
        Files.write(file, write(3, 2).get(1));

        assertThat(losses()).containsExactly(1L, 1L);
        assertThat(losses()).containsExactly(1L, 0L);
    }

    @Test
    void aTornEndBehindTheSyncMarkIsNoLoss() throws IOException {
        write(3, 2);
        Files.write(file, new byte[] {1, 2, 3}, StandardOpenOption.APPEND);

        assertThat(losses()).containsExactly(0L, 0L);
    }

    @Test
    void aFlippedBitIsOneLossHoweverOftenItIsFound() throws IOException {
        int position = write(3, 2).get(0).length + 20;
        byte[] whole = Files.readAllBytes(file);
        whole[position] ^= 1;
        Files.write(file, whole);

        assertThat(losses()).containsExactly(1L, 1L);
        assertThat(losses()).containsExactly(1L, 1L);
    }

    @Test
    void aRecordThatIsDamagedWhileTheJournalIsOpenIsALoss() throws IOException {
        int position = Header.BYTES + EntrySums.HEAD_BYTES;
        write(1, 1);
        try (DiskJournal journal = journal();
                FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            journal.recover((number, record) -> {});
            channel.write(ByteBuffer.wrap(new byte[] {'?'}), position);
            CompletableFuture<Void> read = new CompletableFuture<>();
            journal.read(new long[] {1}, (number, record) -> {}, () -> read.complete(null));
            read.join();

            assertThat(journal.losses()).isEqualTo(1);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aMissingSegmentIsALoss(int id) throws IOException {
        try (SegmentStore store = new SegmentStore(new DiskFolder(folder), new Counts(damage -> {}))) {
            GroupCommit groups = new GroupCommit(store, store.open());
            for (int i = 0; i < 3; i++) {
                groups.intake().append(() -> new byte[10]);
                groups.turn(1);
            }
        }
        Files.delete(folder.resolve("000000000000000" + id + ".segment"));

        assertThat(losses()).containsExactly(1L, 1L);
        assertThat(losses()).containsExactly(1L, 0L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anEarlierSegmentThatIsTruncatedBetweenGroupsIsALoss(boolean isCompacted) throws IOException {
        try (SegmentStore store = new SegmentStore(new DiskFolder(folder), new Counts(damage -> {}))) {
            GroupCommit groups = new GroupCommit(store, store.open());
            groups.intake().append(() -> new byte[10]);
            long dropped = groups.intake().append(() -> new byte[10_000]);
            groups.turn(1);
            groups.intake().drop(dropped);
            groups.turn(1);
            if (isCompacted) {
                assertThat(store.compact(10_000, true)).isTrue();
            }
        }
        assertThat(losses()).containsExactly(0L, 0L);

        Files.write(file, Arrays.copyOf(Files.readAllBytes(file), Header.BYTES));

        assertThat(losses()).containsExactly(1L, 1L);
        assertThat(losses()).containsExactly(1L, 1L);
    }

    @Test
    void aSegmentOfTheFirstFormatIsReadAndNotAppendedTo() throws IOException {
        write(1, 1);
        var before = found();
        byte[] whole = Files.readAllBytes(file);
        ByteBuffer header = ByteBuffer.wrap(whole);
        header.putInt(8, 1);
        header.putInt(12, Header.sum(Arrays.copyOf(whole, 64)));
        Files.write(file, whole);

        assertThat(found()).isEqualTo(before);
        assertThat(Files.readAllBytes(file)).isEqualTo(whole);
        byte[] next = Files.readAllBytes(file.resolveSibling("0000000000000002.segment"));
        assertThat(ByteBuffer.wrap(next).getInt(8)).isEqualTo(2);
    }

    @Test
    void aNewerFormatIsRefusedWithWhatToDo() throws IOException {
        write(1, 1);
        byte[] whole = Files.readAllBytes(file);
        ByteBuffer header = ByteBuffer.wrap(whole);
        header.putInt(8, 3);
        header.putInt(12, Header.sum(Arrays.copyOf(whole, 64)));
        Files.write(file, whole);
        assertThatThrownBy(this::found)
                .hasMessageContaining(file.toString())
                .hasMessageContaining("format 3")
                .hasMessageContaining("run the release that wrote it");
        assertThat(Files.readAllBytes(file)).isEqualTo(whole);
    }

    @Test
    void aFolderIsUsedByOneAtATime() throws IOException {
        try (DiskJournal first = journal()) {
            first.recover((number, record) -> {});
            assertThatThrownBy(this::found).hasMessage("the directory " + folder + " is in use by this process");
        }
        assertThat(found()).isEmpty();
    }

    @Test
    void aFolderThatCannotBeMadeIsNamed() throws IOException {
        Files.write(file, new byte[0]);
        try (DiskJournal journal = new DiskJournal(() -> new DiskFolder(file.resolve("below")), 1 << 20, 0)) {
            assertThatThrownBy(() -> journal.recover((number, record) -> {}))
                    .hasMessageStartingWith("the directory " + file.resolve("below") + " cannot be written: ");
        }
    }

    @Test
    void filesOfDroppedRecordsGo() throws IOException {
        try (DiskFolder open = new DiskFolder(folder)) {
            SegmentStore store = new SegmentStore(open, new Counts(damage -> {}));
            GroupCommit groups = new GroupCommit(store, store.open());
            for (int i = 0; i < 100; i++) {
                long number = groups.intake().append(() -> new byte[10_000]);
                groups.turn(50_000);
                if (i != 10) {
                    groups.intake().drop(number);
                }
            }
            groups.turn(50_000);
            while (store.compact(50_000, true)) {
                assertThat(store.segments().count()).isPositive();
            }
            assertThat(store.segments().records()).isEqualTo(1);
            assertThat(store.segments().bytes()).isLessThan(80_000);
            try (Stream<Path> files = Files.list(folder)) {
                assertThat(files.filter(path -> path.toString().endsWith(".segment"))
                                .mapToLong(path -> path.toFile().length())
                                .sum())
                        .isEqualTo(store.segments().bytes());
            }
            store.close();
        }
        assertThat(losses()).containsExactly(0L, 0L);
    }
}
