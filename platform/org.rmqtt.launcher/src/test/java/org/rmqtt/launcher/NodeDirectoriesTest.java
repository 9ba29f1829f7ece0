package org.rmqtt.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The launcher reads the node id without the TOML parser. A wrong result would start the node on another data directory. */
class NodeDirectoriesTest {
    @TempDir
    Path directory;

    private String dataDirectory(String toml, Charset charset) throws IOException {
        Path file = Files.writeString(directory.resolve("rmqtt.toml"), toml, charset);
        CommandLineOptions options =
                CommandLineOptions.parse(new String[] {"-f", file.toString()}, System.out, System.err);
        return NodeDirectories.of(options).dataDir().getFileName().toString();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "node.id=12",
                "node . 'id' = +1_2 # not 7",
                "# node.id = 7\r\n[ node ]\r\nid = 12\r\n",
                "node = { id = 12 }",
                "node.id = \"12\"",
                "node.id = 0xC",
                "text = '''\nnode.id = 7\n'''\nnode.id = 12",
                "[other]\nnode.id = 7\n[node]\nid = 12"
            })
    void readsEachSpellingOfTheNodeId(String toml) throws IOException {
        assertThat(dataDirectory(toml, UTF_8)).isEqualTo("12");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void readsAFileWithAByteOrderMark(String charset) throws IOException {
        assertThat(dataDirectory("\uFEFFnode.id = 12\r\n", Charset.forName(charset)))
                .isEqualTo("12");
    }

    @Test
    void refusesAnIdThatIsNoDirectoryName() {
        assertThatThrownBy(() -> dataDirectory("node.id = '../12'", UTF_8)).hasMessageContaining("node.id = ../12");
    }

    @Test
    void usesTheDataBesideTheFileUnlessTheWorkingDirectoryHasItsOwn() throws IOException {
        Path working = directory.resolve("working");
        Path config = directory.resolve("secure/rmqtt.toml");
        assertThat(NodeDirectories.defaultDataDir(working, config, "1")).isEqualTo(working.resolve("data/1"));
        Path beside = Files.createDirectories(config.resolveSibling("data/1"));
        assertThat(NodeDirectories.defaultDataDir(working, config, "1")).isEqualTo(beside);
        Path existing = Files.createDirectories(working.resolve("data/1"));
        assertThat(NodeDirectories.defaultDataDir(working, config, "1")).isEqualTo(existing);
    }
}
