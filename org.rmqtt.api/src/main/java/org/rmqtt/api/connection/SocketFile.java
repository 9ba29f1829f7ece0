package org.rmqtt.api.connection;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.net.ConnectException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;

/** The file of a listener's Unix socket. Netty deletes it when the socket closes. Stateless; blocks. */
public final class SocketFile {
    /** The limit of the JDK on Linux. */
    private static final int MAX_PATH_BYTES = 106;

    private static final int S_IFMT = 0xF000;
    private static final int S_IFSOCK = 0xC000;

    private SocketFile() {}

    /** Deletes the stale socket of a process that was killed. Throws if the path is taken by anything else, which Netty might replace. */
    public static void prepare(Path file) throws IOException {
        checkAvailable(file);
        Files.deleteIfExists(file);
    }

    /** Throws unless the path is short enough, and is free or a stale socket. It changes nothing. */
    public static void checkAvailable(Path file) throws IOException {
        if (file.toString().getBytes(UTF_8).length > MAX_PATH_BYTES) {
            throw new IOException("the path is longer than " + MAX_PATH_BYTES + " bytes");
        }
        if (!Files.exists(file, NOFOLLOW_LINKS)) {
            return;
        }
        if (!isSocket(file)) {
            throw new IOException("the file exists and is not a socket");
        }
        if (isListening(file)) {
            throw new IOException("Address already in use");
        }
    }

    /** Sets permissions such as {@code rw-rw----}; an empty string leaves them as they are. */
    public static void setPermissions(Path file, String permissions) throws IOException {
        if (permissions.isEmpty()) {
            return;
        }
        try {
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(permissions));
        } catch (UnsupportedOperationException e) {
            throw new IOException("socket_permissions is not supported on this file system", e);
        }
    }

    private static boolean isSocket(Path file) throws IOException {
        return file.getFileSystem().supportedFileAttributeViews().contains("unix")
                ? ((int) Files.getAttribute(file, "unix:mode", NOFOLLOW_LINKS) & S_IFMT) == S_IFSOCK
                : Files.readAttributes(file, BasicFileAttributes.class, NOFOLLOW_LINKS)
                        .isOther();
    }

    private static boolean isListening(Path file) throws IOException {
        try (SocketChannel probe = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            // a blocking connect would wait while the owner's backlog is full
            probe.configureBlocking(false);
            probe.connect(UnixDomainSocketAddress.of(file));
            return true;
        } catch (ConnectException refused) {
            return false;
        }
    }
}
