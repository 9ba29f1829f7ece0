package org.rmqtt.session.storage.disk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.rmqtt.test.support.Await.until;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.session.storage.JournalContract;

/** The journal in files keeps the promises, and some of its own. */
class DiskJournalTest extends JournalContract {
    private static final long WAITING_BYTES = 1 << 20;

    @TempDir
    Path folder;

    @Override
    protected Journal begin() {
        return begin(folder);
    }

    private static DiskJournal begin(Path path) {
        return new DiskJournal(() -> new DiskFolder(path), WAITING_BYTES, 0);
    }

    @Override
    protected void end(Journal journal) throws IOException {
        ((Closeable) journal).close();
    }

    private static void await(CountDownLatch latch) {
        try {
            assertThat(latch.await(1, TimeUnit.MINUTES)).isTrue();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private static void awaitKept(Journal journal) {
        CompletableFuture<Void> kept = new CompletableFuture<>();
        journal.whenKept(() -> kept.complete(null));
        kept.orTimeout(1, TimeUnit.MINUTES).join();
    }

    private static List<String> records(Path path) throws IOException {
        List<String> found = new ArrayList<>();
        try (DiskJournal journal = begin(path)) {
            journal.recover((number, record) -> found.add(new String(record, UTF_8)));
        }
        return found;
    }

    @Test
    void writesWhatCameWhileItWroteAndSomebodyRead() throws IOException {
        CountDownLatch writes = new CountDownLatch(1);
        CountDownLatch goOn = new CountDownLatch(1);
        Folder slow = new HastyFolder(new DiskFolder(folder), () -> {
            writes.countDown();
            await(goOn);
        });
        CompletableFuture<Void> kept = new CompletableFuture<>();
        try (DiskJournal journal = new DiskJournal(() -> slow, WAITING_BYTES, 0)) {
            journal.recover((number, record) -> {});
            journal.append(() -> "first".getBytes(UTF_8));
            journal.whenKept(() -> {});
            await(writes);
            long second = journal.append(() -> "second".getBytes(UTF_8));
            journal.whenKept(() -> kept.complete(null));
            CountDownLatch read = new CountDownLatch(1);
            journal.read(new long[] {second}, (number, record) -> {}, read::countDown);
            await(read);
            goOn.countDown();
            kept.orTimeout(1, TimeUnit.MINUTES).join();
        }
    }

    @Test
    void writesTheRestAfterAFaultThatNobodyHasForeseen() throws IOException {
        AtomicBoolean hasFailed = new AtomicBoolean();
        Folder failsOnce = new HastyFolder(new DiskFolder(folder), () -> {
            if (!hasFailed.getAndSet(true)) {
                throw new IllegalStateException("a fault that the test has made");
            }
        });
        try (DiskJournal journal = new DiskJournal(() -> failsOnce, WAITING_BYTES, 0)) {
            journal.recover((number, record) -> {});
            journal.append(() -> "first".getBytes(UTF_8));
            awaitKept(journal);
            journal.append(() -> "second".getBytes(UTF_8));
        }
        assertThat(hasFailed).isTrue();
        assertThat(records(folder)).containsExactly("first", "second");
    }

    @Test
    void writesWhatCameLastThoughItIsClosedInTheMiddleOfAGroup() throws IOException {
        Thread closer = Thread.currentThread();
        try (DiskJournal journal = begin(folder)) {
            journal.recover((number, record) -> {});
            AtomicBoolean isTold = new AtomicBoolean();
            journal.append(() -> "first".getBytes(UTF_8));
            journal.whenKept(() -> {
                isTold.set(true);
                while (closer.getState() != Thread.State.TIMED_WAITING) {
                    Thread.onSpinWait();
                }
            });
            while (!isTold.get()) {
                Thread.onSpinWait();
            }
            journal.append(() -> "second".getBytes(UTF_8));
        }
        assertThat(records(folder)).containsExactly("first", "second");
    }

    @Test
    void nothingElseUsesTheSegmentsDuringRecovery() throws IOException {
        List<Long> live = new ArrayList<>();
        ScheduledExecutorService noCompaction = Executors.newSingleThreadScheduledExecutor();
        noCompaction.shutdown();
        try (DiskJournal journal = withSmallSegments(noCompaction)) {
            journal.recover((number, record) -> {});
            List<Long> all = new ArrayList<>();
            for (int i = 0; i < 40; i++) {
                all.add(journal.append(() -> new byte[1000]));
                awaitKept(journal);
            }
            all.stream().filter(number -> number % 10 != 0).forEach(journal::drop);
            all.stream().filter(number -> number % 10 == 0).forEach(live::add);
        }

        ScheduledThreadPoolExecutor care = new ScheduledThreadPoolExecutor(1);
        care.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        List<Long> recovered = new ArrayList<>();
        try (DiskJournal journal = withSmallSegments(care)) {
            journal.recover((number, record) -> {
                recovered.add(number);
                String[] files = folder.toFile().list();
                // a new quota starts a compaction
                journal.setMostBytes(1L << 30);
                CompletableFuture.runAsync(() -> {}, care).join();
                assertThat(folder.toFile().list()).containsExactlyInAnyOrder(files);
                assertThat(journal.gauges()).isEmpty();
            });
            assertThat(recovered).containsExactlyInAnyOrderElementsOf(live);
            assertThat(journal.gauges()).containsEntry("storage.records", 4L);
        }
    }

    private DiskJournal withSmallSegments(ScheduledExecutorService care) {
        return new DiskJournal(
                () -> new DiskFolder(folder),
                WAITING_BYTES,
                0,
                8192,
                name -> name.endsWith("-care") ? care : Executors.newSingleThreadScheduledExecutor());
    }

    private static void backUp(DiskJournal journal, Path target) throws Exception {
        journal.backUp(() -> new DiskFolder(target)).toCompletableFuture().get(1, TimeUnit.MINUTES);
    }

    @Test
    void aBackUpIsWhatWasThereAtSomeMoment() throws Exception {
        int count = 1000;
        List<Path> copies = new ArrayList<>();
        try (DiskJournal journal = begin(folder.resolve("live"))) {
            journal.recover((number, record) -> {});
            Thread writer = new Thread(() -> {
                for (int i = 0; i < count; i++) {
                    byte[] record = ("record " + i + " ").repeat(100).getBytes(UTF_8);
                    journal.append(() -> record);
                    if (i % 10 == 0) {
                        awaitKept(journal);
                    }
                }
                awaitKept(journal);
            });
            writer.start();
            boolean isLast;
            do {
                isLast = !writer.isAlive();
                Path copy = folder.resolve("copy" + copies.size());
                backUp(journal, copy);
                copies.add(copy);
            } while (!isLast);
            assertThatThrownBy(() -> backUp(journal, copies.get(copies.size() - 1)))
                    .hasMessageContaining("already contains a journal");
        }
        int before = 0;
        for (Path copy : copies) {
            List<String> found = records(copy);
            assertThat(found)
                    .hasSizeGreaterThanOrEqualTo(before)
                    .isEqualTo(IntStream.range(0, found.size())
                            .mapToObj(i -> ("record " + i + " ").repeat(100))
                            .toList());
            before = found.size();
        }
        assertThat(before).isEqualTo(count);
    }

    @Test
    void onlyItsOwnerCanReadIt() throws IOException {
        Path old = Files.createDirectory(
                folder.resolve("old"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxr-xr-x")));
        for (Path path : List.of(old, folder.resolve("new"))) {
            try (DiskJournal journal = begin(path)) {
                journal.recover((number, record) -> {});
                journal.append(() -> new byte[1]);
                awaitKept(journal);
            }
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
                    .isEqualTo("rwx------");
            assertThat(PosixFilePermissions.toString(
                            Files.getPosixFilePermissions(path.resolve("0000000000000001.segment"))))
                    .isEqualTo("rw-------");
        }
    }

    @Test
    void aFolderThatSomebodyHasRemovedKeepsNothing() throws IOException {
        try (DiskJournal journal = begin(folder)) {
            journal.recover((number, record) -> {});
            journal.append(() -> new byte[1]);
            awaitKept(journal);
            assertThat(journal.trouble()).isEmpty();
            try (Stream<Path> files = Files.list(folder)) {
                files.forEach(file -> assertThat(file.toFile().delete()).isTrue());
            }
            CountDownLatch kept = new CountDownLatch(1);
            journal.append(() -> new byte[1]);
            journal.whenKept(kept::countDown);
            until("the journal reports the error", () -> !journal.trouble().isEmpty());
            assertThat(journal.trouble()).contains(folder.toString()).contains("removed or replaced");
            assertThat(journal.hasRoom()).isFalse();
            assertThat(kept.getCount()).isEqualTo(1);
        }
        assertThat(records(folder)).isEmpty();
    }
}
