package org.rmqtt.api.config;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;

/** Creates directories that survive a power loss. */
public final class Directories {
    private Directories() {}

    /**
     * Creates a directory with its parents, and syncs every ancestor: an fsync of a file does not persist the path that leads to it.
     *
     * @throws IOException if the directory cannot be created
     */
    public static void createDurably(Path directory, FileAttribute<?>... attributes) throws IOException {
        Files.createDirectories(directory, attributes);
        if (!directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            return;
        }
        // the whole path, because somebody else may have created a part of it a moment ago
        for (Path parent = directory.toRealPath().getParent(); parent != null; parent = parent.getParent()) {
            if (Files.isReadable(parent) && Files.isWritable(parent)) {
                try (FileChannel channel = FileChannel.open(parent, StandardOpenOption.READ)) {
                    channel.force(true);
                } catch (IOException e) {
                    // some file systems cannot sync a directory, and the root of a container is often one of them
                    return;
                }
            }
        }
    }
}
