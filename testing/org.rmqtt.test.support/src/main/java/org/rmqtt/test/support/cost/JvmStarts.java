package org.rmqtt.test.support.cost;

import java.io.IOException;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Counts the JVMs that this process starts, directly or through scripts. HotSpot announces each JVM with a file that is named
 * after its process id, which is also how {@code jps} finds it.
 */
final class JvmStarts {
    private static final AtomicInteger COUNT = new AtomicInteger();

    static {
        String temporary =
                System.getProperty("os.name").equals("Linux") ? "/tmp" : System.getProperty("java.io.tmpdir");
        Path directory = Path.of(temporary, "hsperfdata_" + System.getProperty("user.name"));
        try {
            WatchService watcher = directory.getFileSystem().newWatchService();
            directory.register(watcher, StandardWatchEventKinds.ENTRY_CREATE);
            Thread thread = new Thread(() -> watch(watcher), "jvm-start-counter");
            thread.setDaemon(true);
            thread.start();
        } catch (IOException e) {
            System.err.println("JVM starts are not counted: cannot watch " + directory + ": " + e);
        }
    }

    private JvmStarts() {}

    /** The number of starts since the first call. */
    static int count() {
        return COUNT.get();
    }

    private static void watch(WatchService watcher) {
        try {
            WatchKey key;
            do {
                key = watcher.take();
                for (WatchEvent<?> event : key.pollEvents()) {
                    String name = String.valueOf(event.context());
                    if (name.matches("\\d+")) {
                        ProcessHandle.of(Long.parseLong(name))
                                .filter(JvmStarts::isDescendant)
                                .ifPresent(jvm -> COUNT.incrementAndGet());
                    }
                }
            } while (key.reset());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static boolean isDescendant(ProcessHandle process) {
        return process.parent()
                .filter(parent -> parent.equals(ProcessHandle.current()) || isDescendant(parent))
                .isPresent();
    }
}
