package org.rmqtt.config.sync;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Set;
import org.rmqtt.support.backup.FileTrees;
import org.rmqtt.support.file.OwnerOnly;

/** A configuration file that is to hold a secret. Without POSIX permissions, the access control list of its directory protects it. */
final class PrivateConfigFile {
    private PrivateConfigFile() {}

    /** Creates an empty file for the same readers as another one, so that the node can read it whoever has created it. */
    static void create(Path file, Path model) throws IOException {
        Files.createFile(file, OwnerOnly.fileAttributes(file));
        if (isPosix(file)) {
            Set<PosixFilePermission> mode = Files.getPosixFilePermissions(model);
            mode.add(PosixFilePermission.OWNER_WRITE);
            Files.setPosixFilePermissions(file, mode);
            FileTrees.handOver(file, model);
            GroupPrincipal group =
                    Files.readAttributes(model, PosixFileAttributes.class).group();
            try {
                Files.setAttribute(file, "posix:group", group);
            } catch (FileSystemException e) {
                // the creator is no member of that group, and its own group must not gain access
                mode.removeIf(permission -> permission.name().startsWith("GROUP"));
                Files.setPosixFilePermissions(file, mode);
            }
        }
    }

    /** Whether only its owner and its group can read a file. */
    static boolean isPrivate(Path file) throws IOException {
        return !isPosix(file) || !Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_READ);
    }

    private static boolean isPosix(Path file) {
        return file.getFileSystem().supportedFileAttributeViews().contains("posix");
    }
}
