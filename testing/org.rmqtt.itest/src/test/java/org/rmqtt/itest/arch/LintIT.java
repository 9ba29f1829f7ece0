package org.rmqtt.itest.arch;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Tools;

/** {@code .ci/lint} in a small repository. */
@Tag("long")
class LintIT {
    private static final String OLD = "src/main/java/org/rmqtt/Old.java";
    private static final String RETURNS_NULL = "package org.rmqtt; class %s { String name() { return null; } }";

    @TempDir
    Path directory;

    private void write(String name, String text) throws Exception {
        Path file = directory.resolve("repository").resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text + "\n");
    }

    private String shell(String script) throws Exception {
        String functions = """
                cd repository
                export GIT_CONFIG_GLOBAL=/dev/null
                lint() { "$0" "$@" || echo "exit $?"; }
                """;
        return Tools.run(
                directory,
                "sh",
                "-ec",
                functions + script,
                BrokerProcess.root().resolve(".ci/lint").toString());
    }

    @BeforeEach
    void createRepository() throws Exception {
        write("old.sh", "echo $1");
        write(OLD, RETURNS_NULL.formatted("Old"));
        write("cnf/lint/exempt.txt", "old.sh\n" + OLD);
        shell("git init -q");
    }

    @Test
    void eachLinterRejectsANewFileAndNullAwayIgnoresTests() throws Exception {
        write("src/main/java/org/rmqtt/Older.java", RETURNS_NULL.formatted("Older"));
        write("src/test/java/org/rmqtt/NullTest.java", RETURNS_NULL.formatted("NullTest"));
        write(
                "src/test/java/WarningTest.java",
                "package org.rmqtt; class WarningTest { byte[] bytes = \"\".getBytes(); }");
        write("src/main/resources/page.js", "document.title = missing;");
        write("script", "#!/bin/sh\necho $1");

        assertThat(shell("lint"))
                .contains("Older.java:1: error: [NullAway]", "[DefaultCharset]", "'missing' is not defined", "SC2086")
                .contains("NullAway: FAILED", "tests: FAILED", "ESLint: FAILED", "shellcheck: FAILED")
                .doesNotContain("Old.java", "old.sh", "NullTest", "'document'")
                .endsWith("exit 1\n");
    }

    @Test
    void aMovedFileIsExemptOnceItsPathIsUpdated() throws Exception {
        assertThat(shell("mv old.sh moved.sh; lint --list"))
                .contains("exempt.txt:1: old.sh does not exist")
                .endsWith("exit 1\n");

        write("cnf/lint/exempt.txt", "moved.sh\n" + OLD);
        assertThat(shell("echo new > new.sh; lint --list")).isEqualTo("new.sh\n");
    }
}
