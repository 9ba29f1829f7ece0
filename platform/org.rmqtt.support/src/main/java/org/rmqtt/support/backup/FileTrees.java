package org.rmqtt.support.backup;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemLoopException;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/** File system operations of backups and restores. */
public final class FileTrees {
    private FileTrees() {}

    /**
     * The regular files below a directory, by their relative paths with slashes. It follows symbolic links, and tolerates files that
     * disappear meanwhile.
     *
     * @param isExcluded tests the relative and the full path of each file and directory
     */
    static SortedMap<String, Path> walk(Path root, BiPredicate<String, Path> isExcluded) throws IOException {
        SortedMap<String, Path> files = new TreeMap<>();
        Files.walkFileTree(root, Set.of(FileVisitOption.FOLLOW_LINKS), Integer.MAX_VALUE, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                return isWanted(directory) ? FileVisitResult.CONTINUE : FileVisitResult.SKIP_SUBTREE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                if (attributes.isRegularFile() && !file.equals(root) && isWanted(file)) {
                    files.put(relative(root, file), file);
                }
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException e) throws IOException {
                if (isWanted(file) && !(e instanceof NoSuchFileException || e instanceof FileSystemLoopException)) {
                    throw e;
                }
                return FileVisitResult.CONTINUE;
            }

            private boolean isWanted(Path path) {
                return path.equals(root) || !isExcluded.test(relative(root, path), path);
            }
        });
        return files;
    }

    static String relative(Path root, Path file) {
        return root.relativize(file).toString().replace(File.separatorChar, '/');
    }

    /** The files with a suffix in a directory, which need not exist. */
    static List<Path> list(Path directory, String suffix) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(suffix) && Files.isRegularFile(file))
                    .sorted()
                    .toList();
        }
    }

    /** Deletes a directory with its content, if it exists. */
    public static void delete(Path root) throws IOException {
        if (Files.exists(root, LinkOption.NOFOLLOW_LINKS)) {
            try (Stream<Path> all = Files.walk(root)) {
                for (Path each : all.sorted(Comparator.reverseOrder()).toList()) {
                    Files.deleteIfExists(each);
                }
            } catch (UncheckedIOException e) {
                throw e.getCause();
            }
        }
    }

    /** The path without symbolic links, as far as it exists. */
    public static Path real(Path path) {
        Path absolute = path.toAbsolutePath().normalize();
        try {
            return absolute.toRealPath();
        } catch (IOException e) {
            Path parent = absolute.getParent();
            return parent == null ? absolute : real(parent).resolve(parent.relativize(absolute));
        }
    }

    static boolean isSame(Path one, Path other) {
        return real(one).equals(real(other));
    }

    /** If root runs the command, gives a new file to the node's user: the owner of {@code model} or of its nearest existing ancestor. */
    public static void handOver(Path file, Path model) throws IOException {
        PosixFileAttributeView view =
                Files.getFileAttributeView(file, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
        if (view == null || !"root".equals(System.getProperty("user.name"))) {
            return;
        }
        Path existing = model;
        while (!Files.exists(existing) && existing.getParent() != null) {
            existing = existing.resolve("..").normalize();
        }
        PosixFileAttributes wanted = Files.readAttributes(existing, PosixFileAttributes.class);
        if (!view.getOwner().equals(wanted.owner())) {
            view.setOwner(wanted.owner());
            view.setGroup(wanted.group());
        }
    }

    /** Makes the entries of a directory durable, where the file system can. */
    public static void sync(Path directory) throws IOException {
        if (directory.getFileSystem().supportedFileAttributeViews().contains("posix") && Files.isReadable(directory)) {
            try (FileChannel channel = FileChannel.open(directory)) {
                channel.force(true);
            }
        }
    }
}
