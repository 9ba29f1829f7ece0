package org.rmqtt.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.test.support.SourceTree;

/** The dashboard's language files against each other, and against its source and the broker's. */
class TranslationsTest {
    private static final Path DASHBOARD = Path.of("src/main/resources/dashboard");
    private static final Path ENGLISH = DASHBOARD.resolve("lang/en.js");
    private static final String STRING = "\"((?:[^\"\\\\\\n]|\\\\.)*+)\"";
    private static final Pattern ENTRY = Pattern.compile("  (\\w+): " + STRING + ",");
    private static final Pattern SECTION = Pattern.compile("export const (ui|server) = \\{");
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{\\d}");

    /** The argument of {@code t}, a string that begins like a sentence, or a capitalized key of an object. */
    private static final Pattern SHOWN = Pattern.compile(
            "\\bt\\(" + STRING + "|\"((?:[A-Z][a-z]|[A-Z]+ |\\{\\d})[^\"\\n]*)\"|(?:[{,] |^ +)([A-Z][a-z]+): ",
            Pattern.MULTILINE);

    /** Names that are the same in every language, and strings that are not shown. */
    private static final Set<String> UNTRANSLATED =
            Set.of("Kafka", "Pulsar", "ReductStore", "InfluxDB", "JetStream", "Content-Type", "Bearer ");

    /** Values that the API sends. */
    private static final Set<String> ENUMERATED = Set.of(
            "connecting",
            "paused",
            "down",
            "standby",
            "expired",
            "refused",
            "session ended",
            "session evicted",
            "session replaced",
            "deleted",
            "memory",
            "tenant quota",
            "delayed limit",
            "storage failure");

    /** A string literal, or a comment or character literal, whose quotes do not begin one. */
    private static final Pattern JAVA_TOKEN = Pattern.compile(STRING + "|//.*|(?s:/\\*.*?\\*/)|'\\\\?.'");

    private static final Pattern CONCATENATION = Pattern.compile("\"\\s*+\\+\\s*+\"");
    private static final String DROPPED = "messages.dropped.";

    /** Parts of messages that come from the operating system or from the name of a constant. */
    private static final Set<String> NOT_LITERAL = Set.of(
            "Address already in use",
            "Connection reset",
            "No space left on device",
            "bad user name or password",
            "not authorized");

    /** The entries of a file, by section. Fails at a line of any other form. */
    private static Map<String, Map<String, String>> read(Path file) throws IOException {
        Map<String, Map<String, String>> sections = new LinkedHashMap<>();
        Map<String, String> entries = null;
        for (String line : Files.readAllLines(file)) {
            Matcher section = SECTION.matcher(line);
            Matcher entry = ENTRY.matcher(line);
            if (entries == null && section.matches()) {
                entries = sections.computeIfAbsent(section.group(1), name -> new LinkedHashMap<>());
            } else if (entries != null && entry.matches()) {
                assertThat(entries.put(entry.group(1), entry.group(2)))
                        .as("%s repeats %s", file, line)
                        .isNull();
            } else if (entries != null && line.equals("};")) {
                entries = null;
            } else {
                assertThat(line).as("a line of %s", file).matches(" *(//.*)?");
            }
        }
        assertThat(entries).as("the unclosed section of %s", file).isNull();
        return sections;
    }

    private static List<Path> scripts(String directory) throws IOException {
        try (Stream<Path> files = Files.list(DASHBOARD.resolve(directory))) {
            return files.filter(file -> file.toString().endsWith(".js")).toList();
        }
    }

    /** Without the API explorer, which is English only, and without the names of the languages. */
    private static String source() throws IOException {
        StringBuilder all = new StringBuilder();
        for (Path file : Stream.concat(scripts("").stream(), scripts("pages").stream())
                .filter(file -> !file.endsWith("try.js") && !file.endsWith("words.js"))
                .toList()) {
            all.append(Files.readString(file).replaceAll("(?m)^ *//.*", ""));
        }
        return all.toString();
    }

    /** The strings that the broker builds its messages from: the literals of all modules, and names spelled as words. */
    private static Set<String> messageParts() throws IOException {
        Set<String> parts = new HashSet<>(NOT_LITERAL);
        Stream.of(ReasonCode.values()).map(ReasonCode::text).forEach(parts::add);
        Stream.of(Authorizer.Action.values()).map(Authorizer.Action::name).forEach(parts::add);
        for (Path file : mainSources()) {
            JAVA_TOKEN
                    .matcher(CONCATENATION.matcher(Files.readString(file)).replaceAll(""))
                    .results()
                    .filter(token -> token.group(1) != null)
                    .map(token -> token.group(1))
                    .map(text -> text.startsWith(DROPPED)
                            ? text.substring(DROPPED.length()).replace('.', ' ')
                            : text)
                    .forEach(parts::add);
        }
        return parts;
    }

    private static List<Path> mainSources() throws IOException {
        List<Path> sources = new ArrayList<>();
        for (Path module : SourceTree.modules()) {
            Path main = module.resolve("src/main/java");
            if (Files.isDirectory(main)) {
                try (Stream<Path> files = Files.walk(main)) {
                    files.filter(file -> file.toString().endsWith(".java")).forEach(sources::add);
                }
            }
        }
        return sources;
    }

    /** Whether the text is a sequence of whole parts, as when a condition selects one of them. */
    private static boolean isComposed(String text, Set<String> parts) {
        return text.isEmpty()
                || IntStream.rangeClosed(1, text.length())
                        .anyMatch(end ->
                                parts.contains(text.substring(0, end)) && isComposed(text.substring(end), parts));
    }

    private static List<String> placeholders(String text) {
        return PLACEHOLDER
                .matcher(text)
                .results()
                .map(MatchResult::group)
                .sorted()
                .toList();
    }

    private static List<String> english(String section) throws IOException {
        return List.copyOf(read(ENGLISH).get(section).values());
    }

    @Test
    void eachEnglishTextHasOneCode() throws IOException {
        assertThat(english("ui")).doesNotHaveDuplicates();
        assertThat(english("server")).doesNotHaveDuplicates();
    }

    @Test
    void everyLanguageHasTheSameCodesAndPlaceholders() throws IOException {
        Map<String, Map<String, String>> english = read(ENGLISH);
        for (Path file : scripts("lang")) {
            if (file.equals(ENGLISH)) {
                continue;
            }
            Map<String, Map<String, String>> sections = read(file);
            assertThat(Files.readAllLines(file).get(0)).as("%s", file).contains("Model-translated");
            assertThat(sections).as("%s", file).containsOnlyKeys("ui", "server");
            sections.forEach((name, entries) -> {
                assertThat(entries.keySet())
                        .as("%s of %s", name, file)
                        .containsExactlyInAnyOrderElementsOf(english.get(name).keySet());
                entries.forEach((code, translation) -> {
                    assertThat(translation).as("%s: %s", file, code).isNotBlank();
                    assertThat(placeholders(translation))
                            .as("%s: %s", file, code)
                            .isEqualTo(placeholders(english.get(name).get(code)));
                });
            });
        }
    }

    @Test
    void everyDashboardStringHasAnEntry() throws IOException {
        Set<String> shown = new TreeSet<>();
        SHOWN.matcher(source())
                .results()
                .forEach(found -> shown.add(found.group(found.group(1) != null ? 1 : found.group(2) != null ? 2 : 3)));
        assertThat(shown).hasSizeGreaterThan(250);

        shown.removeAll(UNTRANSLATED);
        shown.removeAll(english("ui"));

        assertThat(shown).isEmpty();
    }

    @Test
    void everyDropCauseHasAnEntry() throws IOException {
        Path causes = SourceTree.root().resolve("org.rmqtt.core/src/main/java/org/rmqtt/core/session/DropCause.java");

        assertThat(Pattern.compile("(\\w+)\\(DropReason\\.")
                        .matcher(Files.readString(causes))
                        .results()
                        .map(found -> found.group(1).toLowerCase(Locale.ROOT).replace('_', ' ')))
                .isNotEmpty()
                .isSubsetOf(english("ui"));
    }

    @Test
    void everyEntryIsUsed() throws IOException {
        String source = source();

        assertThat(english("ui"))
                .filteredOn(key -> !source.contains('"' + key + '"') && !source.contains(" " + key + ": "))
                .isSubsetOf(ENUMERATED);
    }

    @Test
    void everyServerTemplateCanBeMatched() throws IOException {
        assertThat(english("server")).allSatisfy(english -> {
            assertThat(english).doesNotContain("}{").containsPattern("[A-Za-z]{3}|→");
            assertThat(placeholders(english)).doesNotHaveDuplicates();
        });
    }

    @Test
    void everyServerTemplateOccursInTheJavaSources() throws IOException {
        Set<String> parts = messageParts();
        String all = String.join("\n", parts);

        assertThat(english("server"))
                .filteredOn(english -> !PLACEHOLDER
                        .splitAsStream(english)
                        .allMatch(fragment -> all.contains(fragment) || isComposed(fragment, parts)))
                .as("messages that were reworded or removed; update their text in lang/en.js")
                .isEmpty();
    }
}
