package org.rmqtt.cluster.raft.snapshot;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Set;
import java.util.TreeSet;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.util.MD5FileUtil;
import org.rmqtt.api.cluster.NewerReleaseException;
import org.rmqtt.api.cluster.StateMachine;
import org.rmqtt.cluster.raft.disk.Disk;
import org.rmqtt.support.file.OwnerOnly;

/**
 * One snapshot on disk: {@code RMQS}, a format version, the name of the compression, then the compressed stream. Ratis'
 * check sum is in a file beside it.
 */
public final class SnapshotFile {
    private static final int MAGIC = 0x524D5153;
    private static final int VERSION = 1;

    private SnapshotFile() {}

    /** Writes beside, syncs, and renames: the file is there as a whole or not at all, and its check sum before it. */
    static void write(Disk disk, Path file, Path temporary, Compression compression, StateMachine.Image image)
            throws IOException {
        writeContent(disk, file, temporary, compression, image::writeTo);
    }

    private interface Source {
        void writeTo(OutputStream out) throws IOException;
    }

    private interface Sink {
        void read(Compression compression, InputStream in) throws IOException;
    }

    private static void writeContent(Disk disk, Path file, Path temporary, Compression compression, Source image)
            throws IOException {
        MessageDigest digest = MD5FileUtil.newMD5();
        try (OutputStream bytes = new PacedOutputStream(disk, temporary)) {
            OutputStream out = new BufferedOutputStream(new Digesting(bytes, digest), 1 << 16);
            DataOutputStream header = new DataOutputStream(out);
            header.writeInt(MAGIC);
            header.writeByte(VERSION);
            header.writeUTF(compression.label());
            header.flush();
            OutputStream compressed = compression.write(new Unclosed(out));
            image.writeTo(compressed);
            compressed.close();
            out.flush();
        } catch (IOException | RuntimeException e) {
            Files.deleteIfExists(temporary);
            throw e;
        }
        finish(disk, temporary, file, MD5Hash.newInstance(digest.digest()));
    }

    /**
     * Copies one with its check sum. Only its owner can read the copy.
     *
     * @throws IOException also if the sum is wrong
     */
    public static void copy(Path file, Path target) throws IOException {
        MD5Hash sum = check(file);
        Path temporary = target.resolveSibling(target.getFileName() + ".tmp");
        try (OutputStream out = Files.newOutputStream(OwnerOnly.createFile(temporary))) {
            Files.copy(file, out);
        }
        finish(Disk.REAL, temporary, target, sum);
    }

    /** Moves one to another folder if it is whole. Its check sum is written there first, so it is nowhere without. */
    static boolean moveIfWhole(Disk disk, Path file, Path target) throws IOException {
        MD5Hash sum;
        try {
            sum = check(file);
        } catch (IOException e) {
            return false;
        }
        Files.createDirectories(target.getParent());
        finish(disk, file, target, sum);
        return true;
    }

    private static void finish(Disk disk, Path temporary, Path file, MD5Hash sum) throws IOException {
        disk.force(temporary);
        Path folder = file.toAbsolutePath().getParent();
        Path sumFile = MD5FileUtil.getDigestFileForFile(file.toFile()).toPath();
        Path sumTemporary = sumFile.resolveSibling(sumFile.getFileName() + ".tmp");
        try (OutputStream out = disk.write(sumTemporary)) {
            out.write((sum + " *" + file.getFileName() + "\n").getBytes(UTF_8));
        }
        disk.force(sumTemporary);
        disk.move(sumTemporary, sumFile);
        disk.force(folder);
        disk.move(temporary, file);
        disk.force(folder);
    }

    /**
     * Whether a snapshot matches its checksum file.
     *
     * @throws IOException if either cannot be read, which says nothing about their content
     */
    static boolean isIntact(Path file) throws IOException {
        Path checksum = MD5FileUtil.getDigestFileForFile(file.toFile()).toPath();
        return !Files.notExists(checksum)
                && new String(Files.readAllBytes(checksum), UTF_8)
                        .trim()
                        .equals(MD5FileUtil.computeMd5ForFile(file.toFile()) + " *" + file.getFileName());
    }

    static MD5Hash check(Path file) throws IOException {
        if (!Files.isReadable(file)) {
            throw new IOException(file + " does not exist or is not readable");
        }
        MD5Hash expected = MD5FileUtil.readStoredMd5ForFile(file.toFile());
        if (expected == null) {
            throw new IOException("its checksum is missing");
        }
        if (!expected.equals(MD5FileUtil.computeMd5ForFile(file.toFile()))) {
            throw new IOException("checksum mismatch");
        }
        return expected;
    }

    /** Checks the sum, then hands the state over. */
    static void read(Path file, StateMachine into) throws IOException {
        readContent(file, (compression, in) -> into.restore(in));
    }

    /**
     * Makes the first snapshot of a new cluster from a backup.
     *
     * @return the other nodes whose data it refers to
     * @throws IOException also if the sum is wrong
     */
    public static Set<Long> convertBackup(Path backup, Path target, StateMachine machine, long nodeId)
            throws IOException {
        Set<Long> others = new TreeSet<>();
        Path temporary = target.resolveSibling(target.getFileName() + ".tmp");
        readContent(
                backup,
                (compression, in) -> writeContent(
                        Disk.REAL,
                        target,
                        temporary,
                        compression,
                        out -> others.addAll(machine.convertBackup(in, out, nodeId))));
        return others;
    }

    private static void readContent(Path file, Sink sink) throws IOException {
        check(file);
        try (InputStream disk = new BufferedInputStream(Files.newInputStream(file), 1 << 16)) {
            DataInputStream header = new DataInputStream(disk);
            if (header.readInt() != MAGIC) {
                throw new IOException("it is not a snapshot of this broker");
            }
            int version = header.readByte();
            if (version != VERSION) {
                throw new NewerReleaseException("unsupported format version " + version + "; a newer release wrote it");
            }
            Compression compression = Compression.of(header.readUTF());
            try (InputStream in = compression.read(disk)) {
                sink.read(compression, in);
            }
        }
    }

    private static final class Digesting extends FilterOutputStream {
        private final MessageDigest digest;

        Digesting(OutputStream out, MessageDigest digest) {
            super(out);
            this.digest = digest;
        }

        @Override
        public void write(int value) throws IOException {
            digest.update((byte) value);
            out.write(value);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            digest.update(bytes, offset, length);
            out.write(bytes, offset, length);
        }
    }

    /** Lets a compressor end without ending the file, which is synced first. */
    private static final class Unclosed extends FilterOutputStream {
        Unclosed(OutputStream out) {
            super(out);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            out.write(bytes, offset, length);
        }

        @Override
        public void close() throws IOException {
            flush();
        }
    }
}
