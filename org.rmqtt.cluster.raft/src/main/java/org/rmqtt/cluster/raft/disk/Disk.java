package org.rmqtt.cluster.raft.disk;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/**
 * What changes files that must outlive a power cut. Nothing lasts before {@link #force}: neither what is in a file nor, for
 * that of its folder, its name. In tests it is one that forgets the rest.
 */
public interface Disk {
    /** The disk of this machine. */
    Disk REAL = new Disk() {
        @Override
        public OutputStream write(Path file) throws IOException {
            return Files.newOutputStream(file);
        }

        @Override
        public void truncate(Path file, long size) throws IOException {
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                channel.truncate(size);
            }
        }

        @Override
        public void move(Path from, Path to) throws IOException {
            Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        }

        @Override
        public void force(Path path) throws IOException {
            // Windows cannot open a directory, and flushes only a file that is open for writing
            boolean isPosix = path.getFileSystem().supportedFileAttributeViews().contains("posix");
            if (!isPosix && Files.isDirectory(path)) {
                return;
            }
            try (FileChannel channel =
                    FileChannel.open(path, isPosix ? StandardOpenOption.READ : StandardOpenOption.WRITE)) {
                channel.force(true);
            }
        }
    };

    /** Begins a file, or begins it anew. */
    OutputStream write(Path file) throws IOException;

    /** Cuts the end of a file off. */
    void truncate(Path file, long size) throws IOException;

    /** Gives a file another name, in the place of a file that has it. */
    void move(Path from, Path to) throws IOException;

    /** Makes the content of a file, or the names in a folder, last. */
    void force(Path path) throws IOException;
}
