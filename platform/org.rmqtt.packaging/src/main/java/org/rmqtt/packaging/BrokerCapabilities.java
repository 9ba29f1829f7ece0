package org.rmqtt.packaging;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes the packages and capabilities of the broker as a bnd run descriptor, against which a plug-in project resolves its bundle. */
public final class BrokerCapabilities {
    /** Jars of the launcher whose packages the framework does not export, or not all of them. */
    private static final Pattern PRIVATE = Pattern.compile("picocli|logback|launcher");

    private BrokerCapabilities() {}

    /** Takes the file to write, and the directories with the broker's jars. */
    public static void main(String[] arguments) throws IOException {
        List<Attributes> manifests = new ArrayList<>();
        for (int i = 1; i < arguments.length; i++) {
            try (Stream<Path> files = Files.list(Path.of(arguments[i]))) {
                for (Path file : files.filter(each ->
                                !PRIVATE.matcher(each.getFileName().toString()).find())
                        .sorted()
                        .toList()) {
                    try (JarFile jar = new JarFile(file.toFile())) {
                        manifests.add(jar.getManifest().getMainAttributes());
                    }
                }
            }
        }
        Files.writeString(
                Path.of(arguments[0]),
                "# Generated: what the broker offers to a bundle.\n"
                        + "-runsystempackages.broker: " + joined(manifests, "Export-Package")
                        + "-runsystemcapabilities.broker: " + joined(manifests, "Provide-Capability"));
    }

    private static String joined(List<Attributes> manifests, String header) {
        return manifests.stream()
                .map(manifest -> manifest.getValue(header))
                .filter(Objects::nonNull)
                .map(value -> value.replaceAll(";uses:=\"[^\"]*\"", ""))
                .collect(Collectors.joining(",\\\n  ", "", "\n"));
    }
}
