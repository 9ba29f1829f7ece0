package org.rmqtt.session.storage.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.session.storage.JournalContract;

/** The journal, its compaction and its backup on {@link WindowsFiles}. */
class WindowsRulesTest extends JournalContract {
    private static final int SEGMENT_BYTES = 50_000;

    private final WindowsFiles files = new WindowsFiles();
    private final List<Long> live = new ArrayList<>();

    @TempDir
    Path directory;

    @Override
    protected Journal begin() {
        return new DiskJournal(() -> open("journal"), 1 << 20, 0);
    }

    @Override
    protected void end(Journal journal) throws IOException {
        ((Closeable) journal).close();
    }

    private DiskFolder open(String name) throws IOException {
        return new DiskFolder(files.wrap(directory.resolve(name)));
    }

    private SegmentStore store(String name) throws IOException {
        return new SegmentStore(open(name), new Counts(damage -> {
            throw new AssertionError(damage);
        }));
    }

    /** Each segment has live and dropped records, so that compaction must replace it. */
    private void fill(SegmentStore store) throws IOException {
        GroupCommit groups = new GroupCommit(store, store.open());
        for (int i = 0; i < 40; i++) {
            long number = groups.intake().append(() -> new byte[10_000]);
            groups.turn(SEGMENT_BYTES);
            if (i % 4 == 0) {
                live.add(number);
            } else {
                groups.intake().drop(number);
            }
        }
        groups.turn(SEGMENT_BYTES);
    }

    private void assertIntact(String name) throws IOException {
        List<Long> found = new ArrayList<>();
        try (SegmentStore store = store(name)) {
            store.open();
            store.visit((number, record) -> found.add(number));
        }
        assertThat(found).isEqualTo(live);
        assertThat(DiskFolder.names(directory.resolve(name))).noneMatch(file -> file.endsWith(".replaced"));
    }

    @Test
    void compactionAndBackupPreserveEveryRecord() throws IOException {
        try (SegmentStore store = store("journal");
                DiskFolder backup = open("backup")) {
            fill(store);
            long before = store.segments().bytes();
            while (store.compact(SEGMENT_BYTES, true)) {
                assertThat(store.segments().records()).isEqualTo(live.size());
            }
            assertThat(store.segments().bytes()).isLessThan(before / 2);
            store.backUp(backup);
        }
        assertIntact("journal");
        assertIntact("backup");
    }

    /** Unwinds the caller past the handlers of exceptions. */
    private static final class Crash extends Error {
        private static final long serialVersionUID = 1;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aCrashAfterEitherRenameLosesNothing(int renames) throws IOException {
        try (SegmentStore store = store("journal")) {
            fill(store);
            AtomicInteger left = new AtomicInteger(renames);
            files.afterMove = () -> {
                if (left.decrementAndGet() == 0) {
                    throw new Crash();
                }
            };
            assertThatThrownBy(() -> store.compact(SEGMENT_BYTES, true)).isInstanceOf(Crash.class);
        }
        assertIntact("journal");
    }

    @Test
    void aReplacedFileThatCouldNotBeDeletedDoesNotOutliveItsSuccessor() throws IOException {
        try (DiskFolder folder = open("journal")) {
            folder.create("segment").close();
            folder.create("segment.replaced").close();
            folder.delete("segment");
        }

        try (DiskFolder folder = open("journal")) {
            assertThat(folder.names()).noneMatch(name -> name.startsWith("segment"));
        }
    }
}
