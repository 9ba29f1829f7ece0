package org.rmqtt.support.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;

/**
 * Makes files and directories inaccessible to other local users. On a file system without POSIX permissions, such as NTFS, they
 * inherit the access control list of their parent.
 */
public final class OwnerOnly {
    private static final String FILE = "rw-------";
    private static final String DIRECTORY = "rwx------";
    private static final int STICKY_BIT = 1 << 9;
    private static final int ROOT = 0;

    private OwnerOnly() {}

    /** The attributes with which a file is created with mode 0600. */
    public static FileAttribute<?>[] fileAttributes(Path file) {
        return isUnix(file)
                ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(FILE))}
                : new FileAttribute<?>[0];
    }

    /** Creates an empty file with mode 0600, in place of any existing one, and returns it. */
    public static Path createFile(Path file) throws IOException {
        Files.deleteIfExists(file);
        return Files.createFile(file, fileAttributes(file));
    }

    /** Sets the mode of a file to 0600, if the file exists. */
    public static void restrictFile(Path file) throws IOException {
        if (isUnix(file) && Files.isRegularFile(file)) {
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(FILE));
        }
    }

    /** Creates a directory unless it exists, {@linkplain #restrictDirectory restricts} it, and returns it. */
    public static Path createDirectory(Path directory) throws IOException {
        Files.createDirectories(directory);
        restrictDirectory(directory);
        return directory;
    }

    /**
     * Sets the mode of a directory to 0700. Leaves a directory unchanged that belongs to another user, such as the root of a volume,
     * or that is meant to be shared, such as {@code /tmp}. Callers therefore also restrict what they create inside.
     *
     * @return whether the mode was set
     */
    public static boolean restrictDirectory(Path directory) {
        if (!isUnix(directory)) {
            return false;
        }
        try {
            Map<String, Object> attributes = Files.readAttributes(directory, "unix:mode,uid");
            boolean isShared = attributes.get("mode") instanceof Integer mode && (mode & STICKY_BIT) != 0;
            // for any other user, chmod fails on a directory that the user does not own
            boolean isForeign = "root".equals(System.getProperty("user.name"))
                    && attributes.get("uid") instanceof Integer owner
                    && owner != ROOT;
            if (isShared || isForeign) {
                return false;
            }
            Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString(DIRECTORY));
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private static boolean isUnix(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("unix");
    }
}
