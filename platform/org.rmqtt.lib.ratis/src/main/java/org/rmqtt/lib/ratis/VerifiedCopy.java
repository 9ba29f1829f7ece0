package org.rmqtt.lib.ratis;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.apache.ratis.util.AtomicFileOutputStream;

/** The file {@code NAME.copy}: a CRC-32C, then the content of a small file whose own format has no checksum. */
public final class VerifiedCopy {
    private VerifiedCopy() {}

    /** The path of a file's copy. */
    public static Path of(Path file) {
        return file.resolveSibling(file.getFileName() + ".copy");
    }

    /** Replaces a file's copy atomically and durably. */
    public static void write(Path file, byte[] content) throws IOException {
        try (OutputStream out = new AtomicFileOutputStream(of(file).toFile())) {
            out.write(encode(content));
        }
    }

    /** The content of a file's copy; empty if the copy is missing or corrupt. */
    public static Optional<byte[]> read(Path file) throws IOException {
        if (Files.notExists(of(file))) {
            return Optional.empty();
        }
        byte[] stored = Files.readAllBytes(of(file));
        if (stored.length <= Integer.BYTES) {
            return Optional.empty();
        }
        byte[] content = Arrays.copyOfRange(stored, Integer.BYTES, stored.length);
        return Arrays.equals(stored, encode(content)) ? Optional.of(content) : Optional.empty();
    }

    private static byte[] encode(byte[] content) {
        CRC32C checksum = new CRC32C();
        checksum.update(content);
        return ByteBuffer.allocate(Integer.BYTES + content.length)
                .putInt((int) checksum.getValue())
                .put(content)
                .array();
    }
}
