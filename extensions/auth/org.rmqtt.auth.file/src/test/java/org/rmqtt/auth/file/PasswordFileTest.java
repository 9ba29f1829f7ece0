package org.rmqtt.auth.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PasswordFileTest {
    private static final String HASH = "{SHA}" + "A".repeat(27) + "=";

    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void anEditKeepsHowTheFileWasSaved(String encoding) throws IOException {
        String text = "\uFEFF# bob: the plant\r\n\r\n jörg : " + HASH + ":a remark\r\n";
        PasswordFile file = new PasswordFile(Files.write(folder.resolve("passwd"), text.getBytes(encoding)));
        assertThat(file.put("bob", HASH)).isFalse();
        assertThat(file.path()).hasBinaryContent((text + "bob:" + HASH + "\r\n").getBytes(encoding));
        assertThat(file.parse(new WatchedFile(file.path()).read(), problem -> {
                    throw new AssertionError(problem);
                }))
                .containsOnlyKeys("jörg", "bob");
    }

    @Test
    void parallelEditsAllApply() throws Exception {
        PasswordFile file = new PasswordFile(folder.resolve("passwd"));
        file.put("removed", HASH);
        List<Callable<Boolean>> edits = new ArrayList<>(List.of(() -> file.put("removed", null)));
        List<String> names = List.of("a", "b", "c", "d", "e", "f", "g", "h");
        names.forEach(name -> edits.add(() -> file.put(name, HASH)));

        ExecutorService threads = Executors.newFixedThreadPool(edits.size());
        try {
            for (Future<Boolean> edit : threads.invokeAll(edits)) {
                edit.get();
            }
        } finally {
            threads.shutdown();
        }

        assertThat(file.readIfPresent()).containsOnlyKeys(names);
    }

    @Test
    void wrongLinesAreNamedAndNotQuoted() throws IOException {
        PasswordFile file = new PasswordFile(Files.write(
                folder.resolve("passwd"),
                ("ada:s3cret\ns3cret\nada:" + HASH + "\njörg:" + HASH).getBytes(StandardCharsets.ISO_8859_1)));
        List<String> problems = new ArrayList<>();
        assertThat(file.parse(new WatchedFile(file.path()).read(), problems::add))
                .isEqualTo(Map.of("ada", new PasswordFile.User("", null)));
        assertThat(problems.toString())
                .containsSubsequence(
                        "passwd:1",
                        "unknown password hash format",
                        "passwd:2",
                        "expected name:hash",
                        "passwd:3",
                        "duplicate user name",
                        "passwd:4",
                        "UTF-8")
                .doesNotContain("s3cret");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a:b", "a\nb", "#a", " a"})
    void aNameCannotWriteAnotherLine(String name) {
        assertThatThrownBy(() -> new PasswordFile(folder.resolve("passwd")).put(name, HASH))
                .hasMessageContaining("a user name must have");
    }
}
