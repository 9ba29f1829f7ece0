package org.rmqtt.itest.arch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.rmqtt.state.DataFormat;
import org.rmqtt.test.support.SourceTree;

/** What a rollback relies on: the table of formats, and the list of new keys. */
class DataFormatsIT {
    /** They write for other programs, write what lives no longer than a process or a build, create empty files, or copy bytes that another class defines. */
    private static final List<String> NO_FORMAT = List.of(
            "RecordSizeLimit",
            "SqlLink",
            "ImportTool",
            "ImportedJournal",
            "FileSender",
            "OwnerFile",
            "MembershipFiles",
            "WholeFile",
            "OperatorRequests",
            "ClusterRequest",
            "BackupRequest",
            "LinkRequest",
            "RestoreRequest",
            "ConfigFiles",
            "RevocationFile",
            "ConfigStore",
            "HttpKeystore",
            "PluginProject",
            "PrivateFiles",
            "StoreFile",
            "JarCache",
            "ShellFile",
            "LogFile",
            "LogSettings",
            "Disk");

    private static final List<FormatClasses.SampleTest> SAMPLE_TESTS = FormatClasses.sampleTests();

    private static List<String> changed(ProtoSchemas schemas) {
        return Stream.of(DataFormat.values())
                .filter(format -> !schemas.fingerprint(format).equals(format.fingerprint()))
                .map(format -> format + " " + schemas.fingerprint(format))
                .toList();
    }

    private static String directory(DataFormat format) {
        return format.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    @Test
    void noSchemaChangesWithoutItsRow() throws IOException {
        assertThat(changed(new ProtoSchemas()))
                .as("formats with a new fingerprint; the comment of DataFormat says what to do")
                .isEmpty();
    }

    @Test
    void aChangedFieldIsNoticedInTheRowOfItsLevelButACommentIsNot() throws IOException {
        ProtoSchemas schemas = new ProtoSchemas();
        schemas.edit("kept.proto", "bytes missing = 17;", "// bytes old = 98;\n  bytes missing = 17; // comment");
        assertThat(changed(schemas)).isEmpty();

        schemas.edit("kept.proto", "bytes missing = 17;", "bytes missing = 17;\n  int64 added = 99;");
        schemas.edit("snapshot.proto", "string zone =", "bytes zone =");
        assertThat(changed(schemas))
                .map(line -> line.replaceFirst(" .*", ""))
                .containsExactly("JOURNAL_RECORDS", "ZONES");
    }

    @Test
    void everySchemaIsInTheTable() throws IOException {
        assertThat(new ProtoSchemas().unlistedFiles())
                .as("add these to DataFormat")
                .isEmpty();
    }

    @Test
    void everyRowHasSamplesOrASchema() {
        List<String> directories = SAMPLE_TESTS.stream()
                .map(test -> test.file().replaceFirst("/.*", ""))
                .toList();

        assertThat(Stream.of(DataFormat.values())
                        .filter(format -> format.definitions().isEmpty())
                        .map(DataFormatsIT::directory))
                .as("each of these directories of cnf/formats needs a @FormatSample test")
                .isSubsetOf(directories);
        assertThat(directories)
                .as("each directory of cnf/formats needs a row in DataFormat")
                .isSubsetOf(Stream.of(DataFormat.values())
                        .map(DataFormatsIT::directory)
                        .toList());
    }

    @Test
    void everySampleHasExactlyOneTest() throws IOException {
        Path samples = SourceTree.root().resolve("cnf/formats");
        try (Stream<Path> files = Files.walk(samples)) {
            assertThat(files.filter(Files::isRegularFile)
                            .map(file -> samples.relativize(file).toString().replace('\\', '/')))
                    .as(
                            "the files in cnf/formats, compared with the @FormatSample tests of the classes named *FormatTest")
                    .containsExactlyInAnyOrderElementsOf(SAMPLE_TESTS.stream()
                            .map(FormatClasses.SampleTest::file)
                            .toList());
        }
    }

    @Test
    void everyWriterHasASample() {
        Set<String> unsampled = FormatClasses.writers();
        SAMPLE_TESTS.forEach(test -> test.writers().forEach(unsampled::remove));

        assertThat(unsampled)
                .map(name -> name.substring(name.lastIndexOf('.') + 1))
                .as("a class that writes bytes is a writer of a @FormatSample test, or else is in NO_FORMAT")
                .containsExactlyInAnyOrderElementsOf(NO_FORMAT);
    }

    @Test
    void theNewKeysAreThoseThatThePreviousReleaseLacks() throws Exception {
        Set<String> added = ReleaseKeys.current().keySet();
        added.removeAll(previousKeys().keySet());
        Map<String, String> listed = newKeys();
        listed.values().removeIf(values -> !values.isEmpty());

        assertThat(listed.keySet()).containsExactlyInAnyOrderElementsOf(added);
    }

    @Test
    void aKeyWithOtherAllowedValuesIsListed() throws Exception {
        Map<String, String> unchanged = previousKeys();
        unchanged.keySet().removeAll(newKeys().keySet());
        Map<String, String> current = ReleaseKeys.current();

        assertThat(unchanged.keySet().stream().filter(key -> !unchanged.get(key).equals(current.get(key))))
                .as("add FILE KEY = REGEX to new-keys.txt; if no value is new, update the line in cnf/baseline")
                .isEmpty();
    }

    private static Map<String, String> previousKeys() throws IOException {
        return ReleaseKeys.read(SourceTree.root().resolve("cnf/baseline/keys.txt"));
    }

    private static Map<String, String> newKeys() throws IOException {
        return ReleaseKeys.read(
                SourceTree.module("org.rmqtt.config").resolve("src/main/resources/org/rmqtt/config/sync/new-keys.txt"));
    }
}
