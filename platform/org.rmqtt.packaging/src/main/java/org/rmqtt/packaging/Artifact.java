package org.rmqtt.packaging;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** One version of a library: its directory in the local Maven repository. */
record Artifact(Path directory) implements Comparable<Artifact> {
    private static final Pattern LEGAL_FILE = Pattern.compile(
            "(?i)(?!.*\\.(java|xml|properties)$)(.*/)?([^/]*(licen[cs]e|notice|copying)[^/]*|e[dp]l-v10|licenses?/[^/]+)");

    String id() {
        return directory.getName(directory.getNameCount() - 2).toString();
    }

    String group() throws IOException {
        Path group = directory.resolve("../..").normalize();
        return elements(pom(), "groupId").stream()
                .filter(name -> group.endsWith(name.replace('.', '/')))
                .max(Comparator.comparingInt(String::length))
                .orElseThrow(() -> new IOException(directory + " is not in a Maven repository"));
    }

    String coordinates() throws IOException {
        return group() + ":" + id() + ":" + directory.getFileName();
    }

    /** The main jar, and those with native code. */
    List<Path> jars() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().matches(".*(?<!-sources|-javadoc|-tests)\\.jar"))
                    .sorted()
                    .toList();
        }
    }

    /** The names of the licenses in its POM, or else in the nearest parent that has any. */
    List<String> declaredLicenses() throws IOException {
        List<String> names = elements(pom(), "licenses").stream()
                .flatMap(block -> elements(block, "name").stream())
                .toList();
        List<String> parents = elements(pom(), "parent");
        if (!names.isEmpty() || parents.isEmpty()) {
            return names;
        }
        String parent = parents.get(0);
        Path repository = directory
                .resolve("../".repeat(2 + group().split("\\.", -1).length))
                .normalize();
        return new Artifact(repository
                        .resolve(elements(parent, "groupId").get(0).replace('.', '/'))
                        .resolve(elements(parent, "artifactId").get(0))
                        .resolve(elements(parent, "version").get(0)))
                .declaredLicenses();
    }

    /** The license and notice files in its jars. */
    List<String> legalTexts() throws IOException {
        List<String> texts = new ArrayList<>();
        for (Path jar : jars()) {
            try (ZipFile zip = new ZipFile(jar.toFile())) {
                for (ZipEntry entry : Collections.list(zip.entries())) {
                    if (!entry.getName().endsWith(".class")
                            && LEGAL_FILE.matcher(entry.getName()).matches()) {
                        texts.add(new String(zip.getInputStream(entry).readAllBytes(), UTF_8));
                    }
                }
            }
        }
        return texts;
    }

    private String pom() throws IOException {
        Path file = directory.resolve(id() + "-" + directory.getFileName() + ".pom");
        return new String(Files.readAllBytes(file), UTF_8).replaceAll("(?s)<!--.*?-->", "");
    }

    private static List<String> elements(String xml, String name) {
        return Pattern.compile("(?s)<" + name + ">(.*?)</" + name + ">")
                .matcher(xml)
                .results()
                .map(match -> match.group(1).strip())
                .toList();
    }

    @Override
    public int compareTo(Artifact other) {
        return directory.compareTo(other.directory);
    }
}
