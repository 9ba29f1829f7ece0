package org.rmqtt.auth.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.UserPrincipal;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.util.Optional;

/** Transfers a password file that only root can read to the user that the broker runs as. */
final class ServiceOwner {
    /** The user of the systemd unit, the Debian package and the image. */
    static final String DEFAULT_USER = "rmqtt";

    private static final String ROOT = "root";

    private ServiceOwner() {}

    /**
     * Transfers the file to the owner of its directory or, if that is root, to the default user.
     *
     * @return the new owner; empty if the file needs none, or if the default user does not exist
     */
    static Optional<String> transfer(Path file, String defaultUser) throws IOException {
        // the directory's owner could replace the file with a link to one of root's
        PosixFileAttributeView view =
                Files.getFileAttributeView(file, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
        if (view == null || !isForRootOnly(view.readAttributes())) {
            return Optional.empty();
        }
        UserPrincipal owner = Files.getOwner(file.toAbsolutePath().resolveSibling("."));
        if (owner.getName().equals(ROOT)) {
            try {
                owner = file.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(defaultUser);
            } catch (UserPrincipalNotFoundException e) {
                return Optional.empty();
            }
        }
        view.setOwner(owner);
        return Optional.of(owner.getName());
    }

    private static boolean isForRootOnly(PosixFileAttributes file) {
        return file.isRegularFile()
                && file.owner().getName().equals(ROOT)
                && !file.permissions().contains(PosixFilePermission.OTHERS_READ)
                && (!file.permissions().contains(PosixFilePermission.GROUP_READ)
                        || file.group().getName().equals(ROOT));
    }
}
