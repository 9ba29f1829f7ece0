package org.rmqtt.packaging;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** Finds the Maven artifact that each class, script and native library of a packaged jar was copied from. */
final class Origins {
    private static final Set<String> CODE = Set.of("class", "js", "so", "dll", "dylib", "jnilib");
    private static final String RELOCATED = "org/rmqtt/shaded/";

    /** By file name and checksum, and for relocated classes also by path. */
    private final Map<String, SortedSet<Artifact>> index = new HashMap<>();

    private final List<Path> ownClasses = new ArrayList<>();
    private final Set<Artifact> foundEarlier = new HashSet<>();

    /**
     * The libraries in a jar.
     *
     * @param merged those of which some code is outside an unchanged copy of their jar
     */
    record Content(SortedSet<Artifact> libraries, Set<Artifact> merged) {}

    /** Indexes the dependencies of the modules that have been built. */
    Origins(Path root) throws IOException {
        Set<Artifact> artifacts = new TreeSet<>();
        Matcher module = Pattern.compile("<module>(?!testing/)(.*?)</module>")
                .matcher(Files.readString(root.resolve("pom.xml")));
        while (module.find()) {
            Path target = root.resolve(module.group(1)).resolve("target");
            ownClasses.add(target.resolve("classes"));
            if (Files.exists(target.resolve("classpath.txt"))) {
                Stream.of(Files.readString(target.resolve("classpath.txt")).split(File.pathSeparator, -1))
                        .filter(jar -> jar.endsWith(".jar"))
                        .map(Path::of)
                        .filter(jar -> !jar.getFileName().toString().contains("rmqtt") && Files.exists(jar))
                        .forEach(jar -> artifacts.add(new Artifact(Objects.requireNonNull(jar.getParent()))));
            }
        }
        for (Artifact artifact : artifacts) {
            for (Path jar : artifact.jars()) {
                try (ZipFile zip = new ZipFile(jar.toFile())) {
                    zip.stream()
                            .filter(Origins::isCode)
                            .flatMap(entry -> Stream.of(fingerprint(entry), entry.getName()))
                            .forEach(key -> index.computeIfAbsent(key, unused -> new TreeSet<>())
                                    .add(artifact));
                }
            }
        }
    }

    private static boolean isCode(ZipEntry entry) {
        String name = entry.getName();
        return CODE.contains(name.substring(name.lastIndexOf('.') + 1)) && !name.endsWith("-info.class");
    }

    private static String fingerprint(ZipEntry entry) {
        return entry.getName().substring(entry.getName().lastIndexOf('/') + 1) + " " + entry.getCrc();
    }

    /** Throws an {@link IOException} if some code comes neither from a dependency nor from this project. */
    Content of(Path jar) throws IOException {
        Content content = new Content(new TreeSet<>(), new HashSet<>());
        scan(jar, jar.toString(), content);
        return content;
    }

    private void scan(Path jar, String location, Content content) throws IOException {
        Set<SortedSet<Artifact>> candidates = new LinkedHashSet<>();
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                if (entry.getName().endsWith(".jar")) {
                    Path nested = Files.createTempFile("nested", ".jar");
                    try {
                        Files.write(nested, zip.getInputStream(entry).readAllBytes());
                        scan(nested, location + "!" + entry.getName(), content);
                    } finally {
                        Files.delete(nested);
                    }
                } else if (isCode(entry)) {
                    candidatesFor(entry, location).ifPresent(candidates::add);
                }
            }
        }
        for (Artifact library : choose(candidates)) {
            content.libraries().add(library);
            if (!isCopy(jar, library)) {
                content.merged().add(library);
            }
        }
    }

    private Optional<SortedSet<Artifact>> candidatesFor(ZipEntry entry, String location) throws IOException {
        String name = entry.getName().replace(RELOCATED, "");
        SortedSet<Artifact> identical = index.get(fingerprint(entry));
        if (identical != null || name.startsWith("org/rmqtt/")) {
            return Optional.ofNullable(identical);
        }
        if (!index.containsKey(name) && ownClasses.stream().noneMatch(classes -> Files.exists(classes.resolve(name)))) {
            throw new IOException(location + "!" + entry.getName() + " comes from no known dependency");
        }
        return Optional.ofNullable(index.get(name));
    }

    /** Several artifacts may have the same file. One that is certainly packaged is preferred. */
    private Set<Artifact> choose(Set<SortedSet<Artifact>> candidates) {
        Set<Artifact> chosen = new HashSet<>();
        for (SortedSet<Artifact> some :
                candidates.stream().sorted(Comparator.comparingInt(Set::size)).toList()) {
            if (Collections.disjoint(some, chosen)) {
                chosen.add(
                        some.stream().filter(foundEarlier::contains).findFirst().orElse(some.last()));
            }
        }
        foundEarlier.addAll(chosen);
        return chosen;
    }

    private static boolean isCopy(Path jar, Artifact library) throws IOException {
        for (Path original : library.jars()) {
            if (Files.mismatch(jar, original) < 0) {
                return true;
            }
        }
        return false;
    }
}
