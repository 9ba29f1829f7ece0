package org.rmqtt.packaging;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Writes the bundles and their Karaf features as a Maven repository. */
public final class KarafRepository {
    /** Third-party bundles too, so that a copy into Karaf's own repository replaces nothing there. */
    private static final String GROUP = "org.rmqtt.bundles";

    private static final Pattern BUNDLE = Pattern.compile("(<bundle[^>]*>)([^<]+)");

    private KarafRepository() {}

    /** Takes the directory to write, the template of the features, the release, and the directories with the bundles. */
    public static void main(String[] arguments) throws IOException {
        Path repository = Path.of(arguments[0]);
        String version = arguments[2];
        Map<String, String> urls = new HashMap<>();
        for (int i = 3; i < arguments.length; i++) {
            try (Stream<Path> files = Files.list(Path.of(arguments[i]))) {
                for (Path jar : files.toList()) {
                    add(jar, repository, urls);
                }
            }
        }
        Path directory = Files.createDirectories(repository.resolve("org/rmqtt/rmqtt-features/" + version));
        Files.writeString(
                directory.resolve("rmqtt-features-" + version + "-features.xml"),
                features(Files.readString(Path.of(arguments[1])), version, urls));
    }

    private static void add(Path jar, Path repository, Map<String, String> urls) throws IOException {
        Attributes headers;
        try (JarFile file = new JarFile(jar.toFile())) {
            headers = file.getManifest().getMainAttributes();
        }
        String name = headers.getValue("Bundle-SymbolicName").split(";", 2)[0];
        String version = Objects.requireNonNull(headers.getValue("Bundle-Version"), jar + " has no version");
        Path directory = Files.createDirectories(
                repository.resolve(GROUP.replace('.', '/')).resolve(name).resolve(version));
        Files.copy(jar, directory.resolve(name + "-" + version + ".jar"));
        urls.put(name, "mvn:" + GROUP + "/" + name + "/" + version);
    }

    /** Replaces the version, and each bundle's symbolic name by its URL. Karaf copies a configuration to its file with the indentation. */
    static String features(String template, String version, Map<String, String> urls) {
        String text = template.replace("@version@", version)
                .replaceFirst("<!-- The build replaces .*-->\\R", "")
                .replaceAll("(?m)^ {6}(?=[#a-z])|^ +(?=</config>)", "");
        return BUNDLE.matcher(text).replaceAll(bundle -> {
            String url = urls.get(bundle.group(2));
            if (url == null) {
                throw new IllegalArgumentException("the features name the unknown bundle " + bundle.group(2));
            }
            return Matcher.quoteReplacement(bundle.group(1) + url);
        });
    }
}
