package org.rmqtt.itest.arch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.rmqtt.state.DataFormat;
import org.rmqtt.test.support.SourceTree;

/** What a rollback relies on: the table of formats, and the list of new keys. */
class DataFormatsIT {
    private static final Pattern WRITES = Pattern.compile(
            "DataOutputStream|Files\\.(write|newOutputStream|newBufferedWriter)|(Owner|Whole)File\\.write|new StateFile|\\.put(Int|Long)\\(");

    /** They write for other programs, write what lives no longer than a process or a build, or copy bytes that another class defines. */
    private static final List<String> NO_FORMAT = List.of(
            "RecordSizeLimit",
            "SqlLink",
            "ImportTool",
            "ImportedJournal",
            "FileSender",
            "OwnerFile",
            "WholeFile",
            "OperatorRequests",
            "ClusterRequest",
            "ConfigFiles",
            "ConfigStore",
            "HttpKeystore",
            "PluginProject",
            "PrivateFiles",
            "StoreFile",
            "ServiceLoaderCalls",
            "JarCache",
            "ShellFile",
            "FolderLock",
            "raft/disk/Disk",
            "VerifiedCopy");

    private static List<String> changed(FormatSources sources) {
        return Stream.of(DataFormat.values())
                .filter(format -> !sources.fingerprint(format).equals(format.fingerprint()))
                .map(format -> format + " " + sources.fingerprint(format))
                .toList();
    }

    @Test
    void noFormatChangesWithoutItsRow() throws IOException {
        assertThat(changed(new FormatSources()))
                .as("formats with a new fingerprint; the comment of DataFormat says what to do")
                .isEmpty();
    }

    @Test
    void aChangedFieldOrEncodingIsNoticedButAMessageIsNot() throws IOException {
        FormatSources sources = new FormatSources();
        sources.edit("Greeting", "invalid handshake", "the handshake is invalid");
        assertThat(changed(sources)).isEmpty();

        sources.edit("Greeting", "writeInt(level)", "writeShort(level)");
        sources.edit("kept.proto", "bytes missing = 17;", "bytes missing = 17;\n  int64 added = 99;");
        assertThat(changed(sources))
                .map(line -> line.replaceFirst(" .*", ""))
                .containsExactly("CLUSTER_IDENTITY", "JOURNAL_RECORDS");
    }

    @Test
    void everyWriterIsInTheTable() throws IOException {
        FormatSources sources = new FormatSources();
        Set<String> unlisted = new TreeSet<>();
        sources.files().forEach((path, text) -> {
            if (path.endsWith(".proto") || WRITES.matcher(text).find()) {
                unlisted.add(path);
            }
        });
        Stream.concat(
                        Stream.of(DataFormat.values()).flatMap(format -> format.definitions().stream()),
                        NO_FORMAT.stream())
                .filter(definition -> !FormatSources.isField(definition))
                .map(sources::path)
                .forEach(unlisted::remove);

        assertThat(unlisted).as("add these to DataFormat").isEmpty();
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
        return ReleaseKeys.read(SourceTree.root().resolve("cnf/baseline/4673d78a.keys"));
    }

    private static Map<String, String> newKeys() throws IOException {
        return ReleaseKeys.read(
                SourceTree.module("org.rmqtt.config").resolve("src/main/resources/org/rmqtt/config/sync/new-keys.txt"));
    }
}
