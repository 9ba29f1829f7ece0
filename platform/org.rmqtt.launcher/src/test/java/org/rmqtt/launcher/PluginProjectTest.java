package org.rmqtt.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PluginProjectTest {
    private final PluginProject project = new PluginProject("geo-fence", "com.acme");

    @TempDir
    Path sdk;

    @TempDir
    Path target;

    private void createSdk() throws IOException {
        Files.writeString(
                Files.createDirectories(sdk.resolve("project/src")).resolve("A.java"), "@package@ @name@ @pid@");
        Files.writeString(Files.createDirectories(sdk.resolve("repository")).resolve("a.jar"), "@name@");
    }

    @Test
    void fillsInTheNamesAndCopiesTheRepositoryUnchanged() throws IOException {
        createSdk();
        project.write(sdk, target);

        assertThat(target.resolve("src/com/acme/A.java")).hasContent("com.acme geo-fence org.geo.fence");
        assertThat(target.resolve("repository/a.jar")).hasContent("@name@");
    }

    @Test
    void writesNothingIntoADirectoryWithFiles() throws IOException {
        createSdk();
        Path own = Files.writeString(target.resolve("pom.xml"), "mine");

        assertThatThrownBy(() -> project.write(sdk, target)).hasMessageContaining("is not an empty directory");
        assertThatThrownBy(() -> project.write(sdk, own)).hasMessageContaining("is not an empty directory");
        assertThat(target.toFile().list()).containsExactly("pom.xml");
    }

    @Test
    void saysWhereTheSdkIsMissing() {
        assertThatThrownBy(() -> project.write(sdk, target)).hasMessageContaining("the SDK is missing from " + sdk);
        assertThat(target).isEmptyDirectory();
    }

    @ParameterizedTest
    @CsvSource({
        "new-plugin, DIR",
        "new-plugin My_Plugin, --name",
        "new-plugin /, --name",
        "new-plugin rmqtt-acl, reserved",
        "new-plugin switch, --package",
        "new-plugin x --package com..acme, --package",
        "new-plugin x --package ../up, --package"
    })
    void rejectsAnInvalidCommandLine(String line, String hint) {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream stream = new PrintStream(printed);

        assertThat(CommandLineOptions.parse(line.split(" "), stream, stream).exitCode())
                .isEqualTo(2);
        assertThat(printed.toString()).contains(hint);
    }
}
