package org.rmqtt.config.sync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.support.toml.FileText;

class ConfigFilesTest {
    @TempDir
    Path folder;

    private Path main;
    private Path plugins;
    private ConfigFiles files;

    @BeforeEach
    void write() throws IOException {
        main = Files.writeString(folder.resolve("rmqtt.toml"), "plugins.dir = \"mine\"\n");
        plugins = Files.createDirectory(folder.resolve("mine"));
        Files.writeString(plugins.resolve("rmqtt-retainer.toml"), "max_retained_messages = 1\n");
        files = new ConfigFiles(main, folder.resolve("data"), Map.of(), Map.of(), warning -> {});
    }

    @Test
    void leavesOutWhatEditorsAndFileManagersPutBesideTheFiles() throws IOException {
        Files.createSymbolicLink(plugins.resolve(".#rmqtt-retainer.toml"), Path.of("someone@host.123"));
        Files.createSymbolicLink(plugins.resolve("rmqtt-gone.toml"), Path.of("nowhere"));
        Files.createDirectory(plugins.resolve("rmqtt-folder.toml"));
        for (String name : new String[] {
            "._rmqtt-retainer.toml",
            "#rmqtt-retainer.toml#",
            "rmqtt-retainer.toml~",
            "rmqtt-retainer (copy).toml",
            "Copy of rmqtt-retainer.toml",
            "rmqtt-retainer.toml.txt",
            ".rmqtt-retainer.toml.swp"
        }) {
            Files.write(plugins.resolve(name), new byte[] {0, 5, 22, 7, 0, 2});
        }
        assertThat(files.texts()).containsOnlyKeys(main, plugins.resolve("rmqtt-retainer.toml"));
        assertThat(files.sources(files.texts()).plugins()).containsOnlyKeys("rmqtt-retainer");
    }

    @Test
    void anEmptiedFileDoesNotMoveTheFolderOfPlugins() throws IOException {
        Map<Path, FileText> before = files.texts();
        for (String text : new String[] {"", "# comment\n", "plugins.dir = \"mi"}) {
            Files.writeString(main, text);
            assertThat(files.texts().keySet()).as(text).isEqualTo(before.keySet());
        }
        Files.writeString(main, "node.id = 1\n");
        assertThat(files.texts()).containsOnlyKeys(main);
    }

    @Test
    void namesAFolderOrAFileThatHasGone() throws IOException {
        files.texts();
        Files.move(plugins, folder.resolve("away"));
        assertThatThrownBy(files::texts).hasMessage("the directory " + plugins + " no longer exists");
        Files.delete(main);
        assertThatThrownBy(files::texts).hasMessage(main + " does not exist");
    }
}
