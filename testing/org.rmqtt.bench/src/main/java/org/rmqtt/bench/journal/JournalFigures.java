package org.rmqtt.bench.journal;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.rmqtt.session.storage.disk.DiskFolder;
import org.rmqtt.session.storage.disk.DiskJournal;

/**
 * What the journal in files does by itself: appends of several threads, single writes that somebody waits for, and recovery. The
 * folder should be empty and on the disk that is meant.
 */
public final class JournalFigures {
    private static final int RECORD_BYTES = 200;
    private static final int THREADS = 2;
    private static final int SINGLE = 100;

    private JournalFigures() {}

    /**
     * Prints the figures.
     *
     * @param args the folder, and how many records; 1,000,000 without
     */
    public static void main(String[] args) throws IOException, InterruptedException {
        Path folder = Path.of(args[0]);
        int records = args.length > 1 ? Integer.parseInt(args[1]) : 1_000_000;
        try (DiskJournal journal = open(folder)) {
            journal.recover((number, record) -> {});
            long begin = System.nanoTime();
            append(journal, records);
            await(journal);
            print("append", records, System.nanoTime() - begin);
            System.out.println(journal.counters());
            begin = System.nanoTime();
            for (int i = 0; i < SINGLE; i++) {
                journal.append(() -> new byte[RECORD_BYTES]);
                await(journal);
            }
            print("one at a time", SINGLE, System.nanoTime() - begin);
        }
        try (DiskJournal journal = open(folder)) {
            long before = usedMemory();
            AtomicLong bytes = new AtomicLong();
            long begin = System.nanoTime();
            journal.recover((number, record) -> bytes.addAndGet(record.length));
            print("recover", records, System.nanoTime() - begin);
            System.out.printf(
                    "%d bytes found; %d KB of heap for their places%n", bytes.get(), (usedMemory() - before) / 1024);
            System.out.println(journal.gauges());
        }
    }

    private static DiskJournal open(Path folder) {
        return new DiskJournal(() -> new DiskFolder(folder), Long.MAX_VALUE, 0);
    }

    private static void append(DiskJournal journal, int records) throws InterruptedException {
        byte[] record = new byte[RECORD_BYTES];
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < THREADS; i++) {
            Thread thread = new Thread(() -> {
                for (int count = 0; count < records / THREADS; count++) {
                    journal.append(() -> record);
                }
            });
            thread.start();
            threads.add(thread);
        }
        for (Thread thread : threads) {
            thread.join();
        }
    }

    private static void await(DiskJournal journal) {
        CompletableFuture<Void> kept = new CompletableFuture<>();
        journal.whenKept(() -> kept.complete(null));
        kept.join();
    }

    private static long usedMemory() {
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }

    private static void print(String what, int records, long nanos) {
        System.out.printf("%s: %.0f ms, %.0f records/s%n", what, nanos / 1e6, records * 1e9 / nanos);
    }
}
