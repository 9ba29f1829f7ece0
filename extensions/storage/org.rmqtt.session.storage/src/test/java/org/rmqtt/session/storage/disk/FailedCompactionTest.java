package org.rmqtt.session.storage.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A compaction whose directory sync fails neither loses records nor brings dropped ones back. */
class FailedCompactionTest {

    private static final int SEGMENT_BYTES = 5000;
    private static final int SEEDS = 20;

    private boolean syncFails;
    private int failures;

    private SegmentStore open(Path directory) throws IOException {
        Folder real = new HastyFolder(new DiskFolder(directory));
        Folder failing = (Folder) Proxy.newProxyInstance(
                Folder.class.getClassLoader(), new Class<?>[] {Folder.class}, (proxy, method, arguments) -> {
                    if (syncFails && method.getName().equals("force")) {
                        throw new IOException("Input/output error");
                    }
                    try {
                        return method.invoke(real, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
        return new SegmentStore(failing, new Counts(damage -> {
            throw new AssertionError(damage);
        }));
    }

    private void compact(SegmentStore store, boolean fails) {
        syncFails = fails;
        try {
            store.compact(SEGMENT_BYTES, true);
        } catch (IOException e) {
            assertThat(fails).as(e.toString()).isTrue();
            failures++;
        }
        syncFails = false;
    }

    @Test
    void theNextStartFindsExactlyTheLiveRecords(@TempDir Path root) throws IOException {
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed);
            Path directory = root.resolve("seed" + seed);
            List<Long> live = new ArrayList<>();
            try (SegmentStore store = open(directory)) {
                GroupCommit groups = new GroupCommit(store, store.open());
                for (int round = 0; round < 8; round++) {
                    for (int i = 0; i < 20; i++) {
                        live.add(groups.intake().append(() -> new byte[1000]));
                        groups.turn(SEGMENT_BYTES);
                    }
                    for (int drops = random.nextInt(live.size()); drops > 0; drops--) {
                        groups.intake().drop(live.remove(random.nextInt(live.size())));
                    }
                    groups.turn(SEGMENT_BYTES);
                    compact(store, random.nextBoolean());
                }
            }

            List<Long> found = new ArrayList<>();
            try (SegmentStore store = open(directory)) {
                store.open();
                store.visit((number, record) -> found.add(number));
            }
            assertThat(found).as("seed %d", seed).isEqualTo(live);
        }
        assertThat(failures).isGreaterThan(SEEDS);
    }
}
