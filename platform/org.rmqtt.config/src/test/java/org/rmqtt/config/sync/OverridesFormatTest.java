package org.rmqtt.config.sync;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.config.key.TestCatalog;
import org.rmqtt.config.load.Overrides;
import org.rmqtt.support.toml.StateFile;
import org.rmqtt.test.support.format.FormatSample;
import org.rmqtt.test.support.format.Sample;

class OverridesFormatTest {
    @TempDir
    Path directory;

    private ConfigFiles files() throws IOException {
        Path main = Files.writeString(directory.resolve("rmqtt.toml"), "log.level = \"info\"\n");
        return new ConfigFiles(main, directory.resolve("data"), Map.of(), Map.of(), warning -> {});
    }

    @FormatSample(
            file = "overrides/overrides.txt",
            writers = {Overrides.class, StateFile.class})
    void overrides(Sample sample) throws IOException {
        Map<String, Object> changes =
                new HashMap<>(Map.of("text", "\u00e4 = b", "number", 5, "list", new String[] {"a", "b"}));
        changes.put("removed", null);
        Overrides overrides = Overrides.NONE
                .with("org.rmqtt.example", changes, Map.of("removed", true, "number", 4))
                .with(
                        "org.rmqtt.plugins",
                        Map.of("default_startups", new String[] {"new"}),
                        Map.of("default_startups", new String[] {"old"}));
        ConfigFiles files = files();
        files.overridesFile().write(overrides.encode());
        sample.addProperties(directory, "data/config/overrides");
        assertThat(files.readOverrides().encode()).isEqualTo(overrides.encode());
    }

    @FormatSample(file = "overrides/migrated.txt", writers = LegacyOverrides.class)
    void filesOfEarlierLevels(Sample sample) throws IOException {
        Path data = directory.resolve("data");
        Files.writeString(
                Files.createDirectories(data.resolve("config")).resolve("rmqtt.toml"), "log.level = \"debug\"\n");
        Files.writeString(data.resolve("secrets"), "org.rmqtt.example\\ password=0 \"secret\"\n");
        LegacyOverrides.migrate(files(), data, TestCatalog.with(null));
        sample.addFileNames(data);
        sample.addProperties(directory, "data/config/overrides");
    }
}
