package org.rmqtt.packaging;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Removes the native code of other platforms from the executable jar. */
public final class NativeFilter {
    private static final Pattern NATIVE = Pattern.compile("\\.(so|a|dll|dylib|jnilib)$|-(x86_64|aarch_64)\\.jar$");
    private static final Pattern OTHER_SYSTEM =
            Pattern.compile("(?i)\\.(dll|dylib|jnilib)$|osx|darwin|windows|win32|bsd/|aix/|sunos/|android");
    private static final Pattern ANY_PROCESSOR =
            Pattern.compile("x86|amd64|i386|aarch|/arm|ppc|s390|riscv|mips|loongarch");
    private static final Map<String, String> ALIASES = Map.of("amd64", "amd64|x86_64", "arm64", "aarch_?64");

    private final Pattern processor;

    private NativeFilter(String architecture) {
        processor = Pattern.compile(ALIASES.getOrDefault(architecture, architecture));
    }

    /** Takes the jar, which is changed in place, and the architecture of a Linux system, such as {@code amd64} or {@code arm64}. */
    public static void main(String[] arguments) throws IOException, NoSuchAlgorithmException {
        try (FileSystem jar = FileSystems.newFileSystem(Path.of(arguments[0]), Map.of("noCompression", true))) {
            new NativeFilter(arguments[1]).filter(jar);
            updateIndex(jar.getPath("bundles/index"));
        }
    }

    private boolean isForeign(String path) {
        return NATIVE.matcher(path).find()
                && (OTHER_SYSTEM.matcher(path).find()
                        || (ANY_PROCESSOR.matcher(path).find()
                                && !processor.matcher(path).find()));
    }

    private boolean filter(FileSystem jar) throws IOException {
        boolean isChanged = false;
        try (Stream<Path> entries = Files.walk(jar.getPath("/"))) {
            for (Path entry : entries.toList()) {
                if (isForeign(entry.toString())) {
                    Files.delete(entry);
                    isChanged = true;
                } else if (entry.toString().endsWith(".jar")) {
                    isChanged |= filterNested(entry);
                }
            }
        }
        return isChanged;
    }

    private boolean filterNested(Path entry) throws IOException {
        Path copy = Files.write(Files.createTempFile("nested", ".jar"), Files.readAllBytes(entry));
        try {
            try (FileSystem nested = FileSystems.newFileSystem(copy)) {
                if (!filter(nested)) {
                    return false;
                }
            }
            Files.write(entry, Files.readAllBytes(copy));
            return true;
        } finally {
            Files.delete(copy);
        }
    }

    /** The launcher unpacks the bundles again when a checksum in the index changes. */
    private static void updateIndex(Path index) throws IOException, NoSuchAlgorithmException {
        List<String> lines = new ArrayList<>();
        for (String line : Files.readAllLines(index)) {
            Path bundle = index.resolveSibling(line.substring(line.indexOf('*') + 1));
            if (Files.exists(bundle)) {
                byte[] checksum = MessageDigest.getInstance("MD5").digest(Files.readAllBytes(bundle));
                lines.add(HexFormat.of().formatHex(checksum) + " *" + bundle.getFileName());
            }
        }
        Files.write(index, lines);
    }
}
