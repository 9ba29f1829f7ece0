package org.rmqtt.packaging;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Generates the list of the libraries in a jar, with their licenses and notices. */
public final class ThirdPartyNotices {
    private static final String HEADER = """
            Third-party software

            Each line names a library by its Maven coordinates, the license under which it is used, and its texts below.
            Maven Central has the source code of each library under the same coordinates.

            """;

    private final Origins origins;
    private final Path policy;

    ThirdPartyNotices(Path root) throws IOException {
        origins = new Origins(root);
        policy = root.resolve("cnf/licenses");
    }

    /** Takes the source tree, a file for the notices of the first jar, and the jars. Each jar gets its own notices as an entry. */
    public static void main(String[] arguments) throws IOException {
        ThirdPartyNotices notices = new ThirdPartyNotices(Path.of(arguments[0]));
        for (int i = 2; i < arguments.length; i++) {
            String text = notices.of(Path.of(arguments[i]));
            try (FileSystem jar = FileSystems.newFileSystem(Path.of(arguments[i]))) {
                Files.writeString(jar.getPath("META-INF/THIRD-PARTY.txt"), text);
            }
            if (i == 2) {
                Files.writeString(Path.of(arguments[1]), text);
            }
        }
    }

    /** Throws an {@link IOException} that lists each library that must not be shipped like this. */
    String of(Path jar) throws IOException {
        Origins.Content content = origins.of(jar);
        StringBuilder out = new StringBuilder(HEADER);
        Map<String, Integer> numbers = new LinkedHashMap<>();
        List<String> problems = new ArrayList<>();
        for (Artifact library : content.libraries()) {
            try {
                String license = licenseOf(library);
                if (license.startsWith("LGPL") && content.merged().contains(library)) {
                    throw new IOException("an LGPL library must stay an unchanged jar of its own");
                }
                Set<Integer> references = new TreeSet<>();
                for (String text : textsOf(library, license)) {
                    references.add(
                            numbers.computeIfAbsent(text.replace("\r", "").strip(), unused -> numbers.size() + 1));
                }
                out.append(library.coordinates() + "  " + license + "  " + references + "\n");
            } catch (IOException e) {
                problems.add(library.coordinates() + ": " + e.getMessage());
            }
        }
        if (!problems.isEmpty()) {
            throw new IOException(
                    jar + " cannot be shipped; see cnf/licenses/README.md\n" + String.join("\n", problems));
        }
        numbers.forEach((text, number) -> out.append("\n[" + number + "] " + "=".repeat(72) + "\n\n" + text + "\n"));
        return out.toString();
    }

    private String licenseOf(Artifact library) throws IOException {
        List<String> names = library.declaredLicenses();
        String declared = names.isEmpty() ? library.coordinates() : String.join(" + ", names);
        return Files.readAllLines(policy.resolve("accepted.txt")).stream()
                .map(line -> line.split(" +", 2))
                .filter(fields -> fields.length == 2 && fields[1].equalsIgnoreCase(declared))
                .map(fields -> fields[0])
                .findFirst()
                .orElseThrow(() -> new IOException("unknown license: " + declared));
    }

    private List<String> textsOf(Artifact library, String license) throws IOException {
        List<String> texts = new ArrayList<>(library.legalTexts());
        for (String name : List.of(license, library.group(), library.group() + "." + library.id())) {
            if (Files.exists(policy.resolve(name + ".txt"))) {
                texts.add(Files.readString(policy.resolve(name + ".txt")));
            }
        }
        if (texts.isEmpty()) {
            throw new IOException("its jar has no license text; add " + library.group() + ".txt");
        }
        return texts;
    }
}
