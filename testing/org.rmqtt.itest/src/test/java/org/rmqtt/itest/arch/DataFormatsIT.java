package org.rmqtt.itest.arch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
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

    private static final Pattern SECTION = Pattern.compile("#+ (\\S+\\.toml).*");
    private static final Pattern KEY = Pattern.compile("`([^`]+)`");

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
    void theNewKeysAreThoseThatThePreviousReleaseLacks() throws IOException {
        List<String> added = documentedKeys(SourceTree.root().resolve("docs/reference/configuration-reference.md"));
        added.removeAll(Files.readAllLines(SourceTree.root().resolve("cnf/baseline/737d8a9f.keys")));

        assertThat(Files.readAllLines(SourceTree.module("org.rmqtt.config")
                        .resolve("src/main/resources/org/rmqtt/config/sync/new-keys.txt")))
                // neither the reference nor the baseline lists the keys of bridges
                .filteredOn(line -> !line.startsWith("#") && !line.contains(" bridges.<n>."))
                .containsExactlyInAnyOrderElementsOf(added);
    }

    /** Each key after the name of its file. */
    private static List<String> documentedKeys(Path reference) throws IOException {
        List<String> keys = new ArrayList<>();
        String file = "";
        for (String line : Files.readAllLines(reference)) {
            Matcher section = SECTION.matcher(line);
            file = section.matches() ? section.group(1) : file;
            if (line.startsWith("| `")) {
                for (Matcher key = KEY.matcher(line.substring(0, line.indexOf('|', 1))); key.find(); ) {
                    keys.add(file + " " + key.group(1));
                }
            }
        }
        return keys;
    }
}
