package org.rmqtt.session.storage.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.rmqtt.support.lock.FolderLock;

/**
 * A folder of which nothing is changed, whatever is asked for: for those who only look. Nobody else uses it meanwhile, unless it
 * cannot be written at all.
 */
final class ReadOnlyFolder implements Folder {
    private final Path path;

    /** Null if the folder cannot be written. */
    private final FolderLock lock;

    ReadOnlyFolder(Path path) throws IOException {
        this.path = path;
        if (!Files.isDirectory(path)) {
            throw new NoSuchFileException(path.toString(), null, "no such directory");
        }
        lock = Files.isWritable(path) ? FolderLock.take(path, "lock", 0) : null;
    }

    private record ReadOnlyFile(OpenFile file) implements StoredFile {
        @Override
        public void write(ByteBuffer source, long position) {
            source.position(source.limit());
        }

        @Override
        public void read(ByteBuffer target, long position) throws IOException {
            file.read(target, position);
        }

        @Override
        public long size() throws IOException {
            return file.size();
        }

        @Override
        public void truncate(long size) {}

        @Override
        public void force() {}

        @Override
        public void close() throws IOException {
            file.close();
        }
    }

    @Override
    public List<String> names() throws IOException {
        return DiskFolder.names(path);
    }

    @Override
    public StoredFile open(String name) throws IOException {
        return new ReadOnlyFile(new OpenFile(FileChannel.open(path.resolve(name), StandardOpenOption.READ), () -> {}));
    }

    @Override
    public StoredFile create(String name) {
        throw new UnsupportedOperationException(name);
    }

    @Override
    public void rename(String from, String to) {}

    @Override
    public void delete(String name) {}

    @Override
    public void force() {}

    @Override
    public long free() {
        return 0;
    }

    @Override
    public long total() {
        return 0;
    }

    @Override
    public String where(String name) {
        return path.resolve(name).toString();
    }

    @Override
    public void close() throws IOException {
        if (lock != null) {
            lock.close();
        }
    }
}
