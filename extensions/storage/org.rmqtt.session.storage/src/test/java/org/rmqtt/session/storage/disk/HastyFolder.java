package org.rmqtt.session.storage.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A real folder that forces nothing, for tests that open it a thousand times and lose no power.
 *
 * @param forces runs instead, for each file
 */
record HastyFolder(Folder folder, Runnable forces) implements Folder {
    HastyFolder(Folder folder) {
        this(folder, () -> {});
    }

    private record HastyFile(StoredFile file, Runnable forces) implements StoredFile {
        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            file.write(source, position);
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
        public void truncate(long size) throws IOException {
            file.truncate(size);
        }

        @Override
        public void force() {
            forces.run();
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }

    @Override
    public List<String> names() throws IOException {
        return folder.names();
    }

    @Override
    public StoredFile open(String name) throws IOException {
        return new HastyFile(folder.open(name), forces);
    }

    @Override
    public StoredFile create(String name) throws IOException {
        return new HastyFile(folder.create(name), forces);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        folder.rename(from, to);
    }

    @Override
    public void delete(String name) throws IOException {
        folder.delete(name);
    }

    @Override
    public void force() {}

    @Override
    public long free() throws IOException {
        return folder.free();
    }

    @Override
    public long total() throws IOException {
        return folder.total();
    }

    @Override
    public String where(String name) {
        return folder.where(name);
    }

    @Override
    public void close() throws IOException {
        folder.close();
    }
}
