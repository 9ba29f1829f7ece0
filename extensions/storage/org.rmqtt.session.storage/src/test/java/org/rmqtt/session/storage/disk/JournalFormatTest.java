package org.rmqtt.session.storage.disk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.test.support.format.FormatSample;
import org.rmqtt.test.support.format.Sample;

class JournalFormatTest {
    private static final Header HEADER = new Header(1, 2, 0x1122334455667788L, 3, new Header.Lengths(4, 5, 6));

    @TempDir
    Path directory;

    private SegmentStore store() throws IOException {
        SegmentStore store = new SegmentStore(new DiskFolder(directory, 0), new Counts(damage -> {
            throw new AssertionError(damage);
        }));
        store.useIndexes(record -> Optional.of("summary".getBytes(UTF_8)), () -> true);
        return store;
    }

    /** Writes two groups to a segment whose header exists already, because a new header has a random salt. */
    private void writeSegment() throws IOException {
        try (DiskFolder folder = new DiskFolder(directory, 0);
                StoredFile file = folder.create(HEADER.name())) {
            HEADER.write(file);
        }
        try (SegmentStore store = store()) {
            store.open();
            Group first = new Group();
            first.add(3, "dropped".getBytes(UTF_8));
            first.add(4, "small".getBytes(UTF_8));
            store.write(first, Long.MAX_VALUE);
            Group second = new Group();
            second.add(300, new byte[1000]);
            second.drops().add(3);
            store.write(second, Long.MAX_VALUE);
        }
    }

    private List<Long> recover() throws IOException {
        List<Long> numbers = new ArrayList<>();
        try (SegmentStore store = store()) {
            store.open();
            store.visit((number, record) -> numbers.add(number));
        }
        return numbers;
    }

    private void addFile(Sample sample, String name) throws IOException {
        sample.add(name, Files.readAllBytes(directory.resolve(name)));
    }

    @FormatSample(
            file = "journal-files/segment.txt",
            writers = {Header.class, EntryWriter.class, EntrySums.class, Drops.class, SyncMark.class})
    void segment(Sample sample) throws IOException {
        writeSegment();
        addFile(sample, HEADER.name());
        addFile(sample, SyncMark.NAME);
        assertThat(recover()).containsExactly(4L, 300L);
    }

    @FormatSample(file = "journal-files/losses.txt", writers = SyncMark.class)
    void losses(Sample sample) throws IOException {
        writeSegment();
        DiskFolder folder = new DiskFolder(directory, 0);
        try (SegmentStore store = new SegmentStore(folder, new Counts(damage -> {}));
                SyncMark mark = new SyncMark(folder, store.segments())) {
            store.open();
            assertThat(mark.verify(77)).isEmpty();
            mark.lose();
            mark.sync();
        }
        addFile(sample, SyncMark.NAME);
        try (SegmentStore store = store()) {
            store.open();
            assertThat(store.losses()).isEqualTo(2);
        }
    }

    @FormatSample(
            file = "segment-indexes/index.txt",
            writers = {IndexFile.class, IndexWriter.class})
    void index(Sample sample) throws IOException {
        writeSegment();
        try (SegmentStore store = store()) {
            // A limit of one byte seals the segment.
            store.write(Group.empty(store.open()), 1);
            assertThat(store.index(use -> true)).isTrue();
        }
        addFile(sample, "0000000000000001.index");
        assertThat(recover()).containsExactly(4L, 300L);
    }
}
