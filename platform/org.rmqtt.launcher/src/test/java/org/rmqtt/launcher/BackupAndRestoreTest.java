package org.rmqtt.launcher;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.support.backup.DataFiles;
import org.rmqtt.support.backup.Locks;
import org.rmqtt.support.backup.NodeLayout;

/** Both commands on the files of a stopped node. In a command line, {@code @} is the test's directory. */
class BackupAndRestoreTest {
    private static final String BACKUP = "backup @/node.zip -f @/old/rmqtt.toml --data-dir @/old/data/1";
    private static final String ELSEWHERE = "restore @/node.zip -f @/new/etc/main.toml --data-dir @/new/var";
    private static final String IN_PLACE = "restore @/node.zip -f @/old/rmqtt.toml --data-dir @/old/data/1";
    private static final String MANIFEST = "rmqtt-backup/manifest";

    private static final String JANUARY = """
            -----BEGIN CERTIFICATE-----
            MIIBOjCB4KADAgECAgkA7IWyyeiE9ZowCgYIKoZIzj0EAwIwETEPMA0GA1UEAxMG
            YS50ZXN0MB4XDTI2MDEwMTAwMDAwMFoXDTI2MDQwMTAwMDAwMFowETEPMA0GA1UE
            AxMGYS50ZXN0MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEi+Hl8uRH3Fhgi7q4
            bITnYMpH3k5DnaL2EPQ7Mgp/+qy5Fd5eZGOSesB8UVWKD771K2qkSqdeyBjWkKZc
            TuW9aaMhMB8wHQYDVR0OBBYEFFJtcBHEhzBrAuY9jMOq98YrQ9fZMAoGCCqGSM49
            BAMCA0kAMEYCIQD6hX9F3DWr3NX/mbi+1VL1B78YZp6OUR2yI5vRdNTfBwIhALM4
            b1bYqSP6oWYmugjNj18b6GeNWeMVDHUnn6jQ4rye
            -----END CERTIFICATE-----
            """;
    private static final String MARCH = """
            -----BEGIN CERTIFICATE-----
            MIIBOTCB4KADAgECAgkA9v/qeitQI9kwCgYIKoZIzj0EAwIwETEPMA0GA1UEAxMG
            YS50ZXN0MB4XDTI2MDMwMTAwMDAwMFoXDTI2MDUzMDAwMDAwMFowETEPMA0GA1UE
            AxMGYS50ZXN0MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEUF3ZVm9Gkgl5AmhO
            PKGt0kMEmMpvGBSL1bGy4zcEOwz+W1MNeoPDxY3cmmnaIz+jRQ37C7c6EnHqwfWv
            nEtKT6MhMB8wHQYDVR0OBBYEFAQhDtmPvYzgbx8OUa3d2s7G8NXPMAoGCCqGSM49
            BAMCA0gAMEUCIQCskWOOUM7TBcrKf7ckgeS5OS+X/3PDk6sXg9wuJODYkwIgNXzS
            Qerha8nWU+1809/A4iP4yWQuF/L5lwnsElJ7x4s=
            -----END CERTIFICATE-----
            """;

    @TempDir
    Path root;

    @BeforeEach
    void createNode() throws IOException {
        write("old/rmqtt.toml", """
                # the key
                listener.defaults.key = '@/old/tls/server.key'
                listener.defaults.cert = "@/certbot/chain.pem"
                log.dir = "@/old/data/1/logs"
                """);
        write("old/tls/server.key", "key");
        write("certbot/chain.pem", "chain");
        write("old/passwd", "ada:hash");
        write("old/diary.txt", "not the broker's");
        write("old/plugins/rmqtt-acl.toml", "rules = []");
        write("old/jars/limit.jar", "jar");
        write("old/data/1/sessions/1.segment", "messages");
        write("old/data/1/sessions/ballast", "zeros");
        write("old/data/1/http-api-accounts", "ada");
        write("old/data/1/http-api-logins", "cookie");
        write("old/data/1/third-party/state.db", "state");
        write("old/data/1/bundles/core.jar", "code");
        NodeLayout.current(path("old/data/1"), path("old/rmqtt.toml"), path("old/jars"), null)
                .record();
    }

    private Path path(String name) {
        return root.resolve(name);
    }

    private void write(String name, String text) throws IOException {
        Files.createDirectories(path(name).getParent());
        Files.writeString(path(name), text.replace("@", root.toString()));
    }

    private String run(String line) throws Exception {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        PrintStream both = new PrintStream(output, true, UTF_8);
        String[] words = Stream.of(line.split(" ", -1))
                .map(word -> word.replace("@", root.toString()))
                .toArray(String[]::new);
        CommandLineOptions options = CommandLineOptions.parse(words, both, both);
        Path data = options.request().needsNode() ? NodeDirectories.dataDirOfNode(options) : null;
        assertThat(options.request().send(data, both, both)).isZero();
        return output.toString(UTF_8).replace(root.toString(), "@");
    }

    /** Without the lock files. */
    private Map<String, String> files(String directory) throws IOException {
        Map<String, String> files = new TreeMap<>();
        try (Stream<Path> all = Files.walk(path(directory))) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                if (!file.toString().endsWith("lock")) {
                    String content = Files.readString(file, ISO_8859_1);
                    files.put(path(directory).relativize(file).toString(), content.replace(root.toString(), "@"));
                }
            }
        }
        return files;
    }

    private void assertRefused(String line, String reason) throws IOException {
        Map<String, String> before = files("");
        assertThatThrownBy(() -> run(line))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(reason.replace("@", root.toString()));
        assertThat(files("")).isEqualTo(before);
    }

    private void zip(Map<String, String> entries) throws IOException {
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(path("node.zip")))) {
            for (Map.Entry<String, String> entry : entries.entrySet()) {
                zip.putNextEntry(new ZipEntry(entry.getKey()));
                zip.write(entry.getValue().getBytes(ISO_8859_1));
            }
        }
    }

    private void editArchive(Consumer<Map<String, String>> edit) throws IOException {
        Map<String, String> entries = new TreeMap<>();
        try (ZipFile zip = new ZipFile(path("node.zip").toFile())) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                entries.put(
                        entry.getName(), new String(zip.getInputStream(entry).readAllBytes(), ISO_8859_1));
            }
        }
        edit.accept(entries);
        zip(entries);
    }

    @Test
    void restoresEverythingOnAMachineWithOtherPaths() throws Exception {
        assertThat(run(BACKUP)).contains("Archiving 9 files", "Also archived: @/certbot/chain.pem");
        Files.delete(path("certbot/chain.pem"));

        assertThat(run(ELSEWHERE))
                .contains("Verifying 9 files", "Access that was removed after the backup is granted again")
                .contains("The grants of links and their secrets")
                .contains("rmqttd -f @/new/etc/main.toml --data-dir @/new/var --plugins-dir @/new/etc/jars\n");

        assertThat(files("new"))
                .containsOnlyKeys(
                        "etc/main.toml",
                        "etc/tls/server.key",
                        "etc/external/0-chain.pem",
                        "etc/passwd",
                        "etc/plugins/rmqtt-acl.toml",
                        "etc/jars/limit.jar",
                        "var/sessions/1.segment",
                        "var/sessions/restored",
                        "var/http-api-accounts",
                        "var/third-party/state.db",
                        "var/last-start")
                .containsEntry("var/sessions/1.segment", "messages")
                .containsEntry("etc/main.toml", """
                        # the key
                        listener.defaults.key = "@/new/etc/tls/server.key"
                        listener.defaults.cert = "@/new/etc/external/0-chain.pem"
                        log.dir = "@/new/var/logs"
                        """);
        assertThat(path("certbot")).isEmptyDirectory();
        assertThat(Files.getLastModifiedTime(path("new/etc/jars/limit.jar")))
                .isEqualTo(Files.getLastModifiedTime(path("old/jars/limit.jar")));
        for (String name : List.of("node.zip", "new/etc/tls/server.key", "new/var/http-api-accounts", "new/var")) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path(name))))
                    .as(name)
                    .endsWith("------");
        }
    }

    @Test
    void relocatesPathsInOverridesAndInFilesOfOtherEncodings() throws Exception {
        String toml = "\uFEFFacl_file = '" + path("old/acl") + "'\r\n";
        Files.writeString(path("old/plugins/rmqtt-auth-file.toml"), toml, UTF_16LE);
        write("old/acl", "topic #");
        write("old/new.key", "newer key");
        write("old/data/1/config/overrides", "change\\tlistener\\tkey=\"@/old/new.key\"");
        run(BACKUP);
        run(ELSEWHERE);

        assertThat(Files.readString(path("new/etc/plugins/rmqtt-auth-file.toml"), UTF_16LE))
                .isEqualTo("\uFEFFacl_file = \"" + path("new/etc/acl") + "\"\r\n");
        assertThat(files("new")).containsEntry("etc/acl", "topic #").containsEntry("etc/new.key", "newer key");
        assertThat(files("new").get("var/config/overrides")).contains("\"@/new/etc/new.key\"");
    }

    @Test
    void leavesAnExternalFileThatHasChanged() throws Exception {
        run(BACKUP);
        write("certbot/chain.pem", "renewed");

        assertThat(run(ELSEWHERE + " --force")).contains("@/certbot/chain.pem has changed since the backup");
        assertThat(path("certbot/chain.pem")).hasContent("renewed");
        assertThat(files("new").get("etc/main.toml")).contains("\"@/certbot/chain.pem\"");
    }

    @Test
    void replacesOnlyWithForceAndDeletesNothing() throws Exception {
        run(BACKUP);
        Map<String, String> expected = files("old");
        write("old/passwd", "eve:hash");
        write("old/plugins/rmqtt-auth-jwt.toml", "later");
        write("old/jars/later.jar", "later");
        write("old/data/1/sessions/2.segment", "later");
        assertRefused(IN_PLACE, "@/old/data/1\n  @/old/jars/later.jar\n  @/old/passwd\n  @/old/plugins/rmqtt-auth-jwt");

        run(IN_PLACE + " --force");

        Map<String, String> restored = files("old");
        assertThat(restored.keySet().stream()
                        .filter(name -> name.contains("replaced-"))
                        .map(name -> name.replaceFirst("replaced-[^/]*/", "")))
                .contains("passwd", "plugins/rmqtt-auth-jwt.toml", "jars/later.jar", "data/1/sessions/2.segment");
        restored.keySet().removeIf(name -> name.matches(".*(replaced-.*|last-start)"));
        expected.keySet().removeIf(name -> name.matches(".*(ballast|http-api-logins|last-start)"));
        expected.put("data/1/sessions/restored", "");
        assertThat(restored).isEqualTo(expected);
    }

    @Test
    void keepsTheConfigurationOnRequest() throws Exception {
        run(BACKUP);
        write("new/etc/main.toml", "# mine");

        assertThat(run(ELSEWHERE + " --keep-config")).contains("password and key files were not restored");
        assertThat(files("new"))
                .containsEntry("etc/main.toml", "# mine")
                .containsKey("var/http-api-accounts")
                .doesNotContainKey("etc/passwd");
    }

    @Test
    void undoesARestoreThatFails() throws Exception {
        run(BACKUP);
        write("old/data/1/http-api-accounts", "later");
        Files.delete(path("old/passwd"));
        Files.createDirectory(path("old/passwd"));

        assertRefused(IN_PLACE + " --force", "nothing was restored: @/old/passwd");
    }

    @Test
    void aNodeDoesNotStartAfterAnInterruptedRestore() throws Exception {
        run(BACKUP);
        write("old/data/1/" + DataFiles.INCOMPLETE, "");
        assertThatThrownBy(() -> NodeDirectories.requireComplete(path("old/data/1")))
                .hasMessageContaining("was interrupted");
        assertRefused(BACKUP + " --force", "was interrupted");

        run(IN_PLACE + " --force");
        NodeDirectories.requireComplete(path("old/data/1"));
    }

    @Test
    void refusesWhileTheNodeRuns() throws Exception {
        run(BACKUP);
        try (Locks node = new Locks()) {
            assertThat(node.tryLock(path("old/data/1"), DataFiles.NODE_LOCK)).isTrue();
            assertRefused(IN_PLACE + " --force", "a node is running on the data directory");
            assertRefused(BACKUP + " --force", "its shell is not available");
        }
    }

    @Test
    void aBackupReplacesNoFileUnaskedAndNeedsANode() throws Exception {
        write("node.zip", "precious");
        assertRefused(BACKUP, "replace it with --force");
        assertRefused("backup @/old/data/1/b.zip --data-dir @/old/data/1", "is in the data directory");
        assertRefused("backup @/b.zip --data-dir @/old", "no node has run on the data directory");
        assertRefused("backup @/absent/b.zip --data-dir @/old/data/1", "does not exist or is not writable");
    }

    @Test
    void refusesTruncatedAndCorruptArchives() throws Exception {
        run(BACKUP);
        byte[] intact = Files.readAllBytes(path("node.zip"));
        for (int length : new int[] {10, intact.length / 2, intact.length - 100}) {
            Files.write(path("node.zip"), Arrays.copyOf(intact, length));
            assertRefused(IN_PLACE + " --force", "is truncated or corrupt");
        }
        String name = "sessions/1.segment";
        byte[] flipped = intact.clone();
        int timestampField = 9;
        flipped[new String(intact, ISO_8859_1).indexOf(name) + name.length() + timestampField + 3] ^= 1;
        Files.write(path("node.zip"), flipped);
        assertRefused(IN_PLACE + " --force", "is corrupt: its entry " + name);

        Files.write(path("node.zip"), intact);
        editArchive(entries -> entries.remove("http-api-accounts"));
        assertRefused(ELSEWHERE, "entries were added, removed or changed");
        assertThat(path("new")).doesNotExist();
    }

    @Test
    void refusesForeignAndNewerArchives() throws Exception {
        write("node.zip", "");
        assertRefused(ELSEWHERE, "is not an RMQTT backup: it is empty");
        write("node.zip", "RMQS...");
        assertRefused(ELSEWHERE, "rmqttd cluster restore");
        zip(Map.of("holiday.jpg", "sea"));
        assertRefused(ELSEWHERE, "is not an RMQTT backup");

        run(BACKUP + " --force");
        editArchive(entries -> entries.compute(MANIFEST, (name, text) -> text.replace("format=1", "format=2")));
        assertRefused(ELSEWHERE, "it has archive format 2");
        write("old/data/1/level", "level=999\n");
        run(BACKUP + " --force");
        assertRefused(ELSEWHERE, "it has data of format level 999");
    }

    @ParameterizedTest
    @ValueSource(strings = {"../up", "sessions/../../up", "@/absolute", "..\\up", "C:/up", "sessions//up"})
    void refusesAnEntryThatLeavesItsDirectory(String name) throws Exception {
        zip(Map.of("sessions/1.segment", "messages", name.replace("@", root.toString()), "text"));
        assertRefused(ELSEWHERE, "points outside the target directory");
    }

    @Test
    void theArchiveOfAnEarlierReleaseReplacesOnlyWhatItHas() throws Exception {
        zip(Map.of("sessions/7.segment", "earlier", "sessions/node-id", "1\n", "sessions/lock", "12"));

        assertThat(run(IN_PLACE + " --force")).contains("from an earlier release");
        assertThat(files("old/data/1/sessions")).containsOnlyKeys("7.segment", "node-id", "restored");
        assertThat(files("old")).containsKeys("data/1/http-api-accounts", "jars/limit.jar", "plugins/rmqtt-acl.toml");
    }

    @Test
    void aClusterNodeNeedsARoleAndNeverGetsItsOldRaftLog() throws Exception {
        write("old/data/1/raft/log/group/current/log_1", "entries");
        Files.createDirectory(path("old/data/1/raft/log/group/sm"));
        write("old/data/1/raft/log/group/committed", "RMQC\0\0\0\0\0\0\1\2 sum");
        assertThat(run(BACKUP)).contains("Back up the other nodes", "log index 258.");
        assertRefused(ELSEWHERE, "log index 258.");
        assertRefused(ELSEWHERE, "--new-cluster  on exactly one node");
        assertRefused(ELSEWHERE + " --join --id 2", "must keep their ids");

        run(IN_PLACE + " --force --join");
        assertThat(path("old/data/1/raft/log")).doesNotExist();
        assertThat(path("old/data/1/cluster.request")).doesNotExist();

        run(BACKUP + " --force");
        run(ELSEWHERE + " --new-cluster");
        assertThat(files("new/var"))
                .containsEntry("cluster.raft/log/group/current/log_1", "entries")
                .containsEntry("cluster.request", "at-start\nrestore\n@/new/var/cluster.raft\n");
    }

    @Test
    void aStoreOutsideTheDataDirectoryReturnsOnlyToAnExistingDirectory() throws Exception {
        write("old/plugins/rmqtt-session-storage.toml", "[storage.disk]\npath = '@/ssd/{node}'");
        write("ssd/1/9.segment", "on the other disk");
        write("ssd/1/id_rsa", "not the broker's");
        run(BACKUP);
        Files.move(path("ssd"), path("lost"));
        assertRefused(ELSEWHERE, "storage.disk.path names @/ssd/1, which does not exist");
        write("ssd/1/letter.txt", "dear");
        assertRefused(ELSEWHERE + " --force", "contains other files");

        Files.delete(path("ssd/1/letter.txt"));
        run(ELSEWHERE);
        assertThat(files("ssd")).containsOnlyKeys("1/9.segment", "1/restored");

        write("ssd/1/lock", "");
        assertRefused(ELSEWHERE + " --force", "which the node in @/old/data/1 uses too");
        assertThat(run(IN_PLACE + " --force")).contains("@/ssd/1, so the journal was restored there");
    }

    @Test
    void saysWhenItReplacesASymbolicLink() throws Exception {
        Files.move(path("old/passwd"), path("managed"));
        Files.createSymbolicLink(path("old/passwd"), path("managed"));
        run(BACKUP);
        assertThat(run(IN_PLACE + " --force")).doesNotContain("symbolic link");

        write("managed", "bob:hash");

        assertThat(run(IN_PLACE + " --force")).contains("@/old/passwd was a symbolic link", "Changes to @/managed");
        assertThat(path("managed")).hasContent("bob:hash");
    }

    @ParameterizedTest
    @ValueSource(strings = {"acme.pem", "tls/public.pem", "@/old/data/1/public.pem"})
    void theLaterAcmeCertificateWins(String setting) throws Exception {
        String file = setting.startsWith("@") ? setting.substring(2) : "old/" + setting;
        String key = "-----BEGIN PRIVATE KEY-----\n";
        write("old/plugins/rmqtt-acme.toml", setting.equals("acme.pem") ? "" : "file = '" + setting + "'");
        write(file, JANUARY + key);
        run(BACKUP);
        write(file, MARCH + key);

        assertThat(run(IN_PLACE + " --force")).contains(file + " has a newer ACME certificate");
        assertThat(path(file)).hasContent(MARCH + key);

        run(BACKUP + " --force");
        write(file, JANUARY + key);
        run(IN_PLACE + " --force");
        assertThat(path(file)).hasContent(MARCH + key);
    }

    /** The CRLs revoke the serial numbers 1, 1 and 2, or 2 and 3. Another CA with the same name has signed the foreign one. */
    @ParameterizedTest
    @CsvSource({
        "none, one, one",
        "one, two, two",
        "two, one, two",
        "one, diverged, one",
        "one, foreign, one",
        "one, ca, one"
    })
    void aCrlWithLaterRevocationsStays(String archived, String present, String expected) throws Exception {
        List<String> files = List.of("old/crl.pem", "old/issued/.crl.pem");
        write("old/ca.pem", pem("ca"));
        for (String file : files) {
            write(file, pem(archived));
        }
        run(BACKUP);
        for (String file : files) {
            write(file, pem(present));
        }

        String output = run(IN_PLACE + " --force");

        for (String file : files) {
            assertThat(path(file)).hasContent(pem(expected));
            assertThat(output.contains(file + " has later revocations")).isEqualTo(expected.equals(present));
        }
    }

    private static String pem(String name) throws IOException {
        try (InputStream in = BackupAndRestoreTest.class.getResourceAsStream("crl/" + name + ".pem")) {
            return new String(in.readAllBytes(), UTF_8);
        }
    }

    @Test
    void backupAndRestoreNameTheFilesThatAreLost() throws Exception {
        write("old/passwd.loaded", "ada");
        Files.delete(path("old/passwd"));
        write("old/data/1/http-api-tokens.expected", "");
        Files.deleteIfExists(path("old/data/1/http-api-tokens"));
        write("old/plugins/rmqtt-auth-jwt.toml", "public_key = 'gone.pem'");
        write("old/data/1/acl-rules-configured", "");
        Files.delete(path("old/plugins/rmqtt-acl.toml"));
        String[] lost = {"@/old/passwd", "rmqtt-acl.toml", "gone.pem", "@/old/data/1/http-api-tokens"};

        assertThat(run(BACKUP)).contains("Not archived: gone.pem is missing").contains(lost);
        assertThat(run(ELSEWHERE)).contains("missing at the backup").contains(lost);
    }

    @Test
    void aRestoredPasswordFileDoesNotLookEdited() throws Exception {
        run(BACKUP);
        write("old/passwd", "ada:hash\nbob:hash");
        write("old/passwd.loaded", "both");

        run(IN_PLACE + " --force");

        assertThat(path("old/passwd.loaded")).doesNotExist();
    }
}
