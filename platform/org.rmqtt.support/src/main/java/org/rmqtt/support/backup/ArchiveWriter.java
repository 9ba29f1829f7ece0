package org.rmqtt.support.backup;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.Consumer;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** Streams the files of an {@link Inventory} as a zip file. */
public final class ArchiveWriter {
    static final int BUFFER_BYTES = 1 << 16;

    private final ZipOutputStream zip;
    private final Progress progress;
    private final List<ZipEntry> written = new ArrayList<>();
    private final byte[] buffer = new byte[BUFFER_BYTES];

    private ArchiveWriter(ZipOutputStream zip, Progress progress) {
        this.zip = zip;
        this.progress = progress;
    }

    /** Flushes {@code out}, and leaves it open. After a failure it has no central directory, so that no tool takes it for a zip file. */
    public static void write(
            Inventory inventory, String release, Instant now, OutputStream out, Consumer<String> progressLines)
            throws IOException {
        long bytes = inventory.entries().values().stream()
                .mapToLong(file -> file.toFile().length())
                .sum();
        ZipOutputStream zip = new ZipOutputStream(new BufferedOutputStream(out, BUFFER_BYTES));
        zip.setComment("This backup contains message payloads, private keys and secrets: store it securely.");
        zip.setLevel(Deflater.BEST_SPEED);
        ArchiveWriter writer = new ArchiveWriter(
                zip,
                new Progress(progressLines, "Archiving", inventory.entries().size(), bytes));
        for (Map.Entry<String, Path> entry : inventory.entries().entrySet()) {
            writer.add(entry.getKey(), entry.getValue());
        }
        Manifest manifest = new Manifest(new Properties());
        inventory.describeIn(manifest);
        manifest.set(Manifest.FORMAT_KEY, Manifest.FORMAT);
        manifest.set(Manifest.RELEASE, release);
        manifest.set(Manifest.CREATED, now.truncatedTo(ChronoUnit.SECONDS));
        manifest.set(Manifest.CHECKSUM, Manifest.checksum(writer.written));
        zip.putNextEntry(new ZipEntry(Manifest.ENTRY));
        zip.write(manifest.bytes());
        zip.finish();
        zip.flush();
    }

    /** Copies what the file had when it was opened, so that the copy of a growing file ends. */
    private void add(String name, Path file) throws IOException {
        FileTime modified;
        FileChannel channel;
        try {
            modified = Files.getLastModifiedTime(file);
            channel = FileChannel.open(file);
        } catch (NoSuchFileException e) {
            if (name.matches("(?s)(sessions/|messages/|cluster\\.).*")) {
                throw e;
            }
            // a running node has deleted it
            return;
        }
        try (InputStream in = Channels.newInputStream(channel)) {
            ZipEntry entry = new ZipEntry(name).setLastModifiedTime(modified);
            // the field has only seconds, and the record of a rejected jar depends on the exact time
            entry.setComment(modified.toString());
            zip.putNextEntry(entry);
            for (long left = channel.size(); left > 0; ) {
                int count = in.read(buffer, 0, (int) Math.min(left, buffer.length));
                if (count < 0) {
                    break;
                }
                zip.write(buffer, 0, count);
                progress.add(count);
                left -= count;
            }
            zip.closeEntry();
            written.add(entry);
        }
    }
}
