package org.rmqtt.config.key;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.rmqtt.config.toml.TomlFile;

class BridgeKeysTest {
    @Test
    void theShippedExamplesNeedOnlyBeEnabled() throws IOException {
        try (Stream<Path> all = Files.list(Path.of("../config/plugins"))) {
            assertThat(all.filter(file -> file.toString().contains("rmqtt-bridge-")))
                    .hasSize(9)
                    .allSatisfy(file -> {
                        String text = Files.readString(file)
                                .replace("enable = false", "enable = true")
                                .replaceAll("(?m)^#(?=\\w)", "");
                        assertThat(BridgeKeys.findings(
                                        file.getFileName().toString().replace(".toml", ""),
                                        TomlFile.parse("f", text).values()))
                                .isEmpty();
                    });
        }
    }

    @Test
    void tablesInListsInListsHaveTheirLinesAndTakeNewKeys() {
        String bridge = "[[bridges]]\nname = 'a'\n[bridges.properties]\nx = 1\n[[bridges.entries]]\ny = 1\n";
        TomlFile file = TomlFile.parse("f", bridge + bridge);
        assertThat(file.at("bridges.1.properties.x")).isEqualTo("f:10");
        assertThat(file.at("bridges.1.entries.0.y")).isEqualTo("f:12");
        assertThat(file.with("bridges.1.paused", true).text())
                .isEqualTo(bridge + bridge.replace("'a'\n", "'a'\npaused = true\n"));
    }
}
