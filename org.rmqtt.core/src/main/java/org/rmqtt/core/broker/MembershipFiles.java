package org.rmqtt.core.broker;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.rmqtt.api.config.OwnerFile;
import org.rmqtt.core.cluster.MembershipMarks;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores each mark as an empty file in the data directory. */
final class MembershipFiles implements MembershipMarks {
    private static final Logger LOG = LoggerFactory.getLogger(MembershipFiles.class);

    private final MembershipMarks current = MembershipMarks.inMemory();
    private final Path dataDir;
    private final Executor writer;

    /** {@code writer} has one thread. */
    MembershipFiles(Path dataDir, Executor writer) {
        this.dataDir = dataDir;
        this.writer = writer;
        for (Mark mark : Mark.values()) {
            var unused = current.set(mark, Files.exists(file(mark)));
        }
    }

    private Path file(Mark mark) {
        return dataDir.resolve(
                switch (mark) {
                    case MEMBER -> "cluster-member";
                    case FOUNDING -> "cluster-founding";
                });
    }

    @Override
    public boolean has(Mark mark) {
        return current.has(mark);
    }

    @Override
    public CompletionStage<Void> set(Mark mark, boolean isSet) {
        return current.set(mark, isSet).thenCompose(done -> CompletableFuture.runAsync(() -> write(mark), writer));
    }

    private void write(Mark mark) {
        Path file = file(mark);
        try {
            if (!has(mark)) {
                Files.deleteIfExists(file);
            } else if (Files.notExists(file)) {
                OwnerFile.write(file, new byte[0]);
            }
        } catch (IOException e) {
            LOG.warn("Failed to update {} ({}); retrying when the node next joins its cluster", file, e.toString());
        }
    }

    @Override
    public String location(Mark mark) {
        return file(mark).toString();
    }
}
