package org.rmqtt.bench.neighbors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class TroublemakerTest {
    @Test
    void rejectsAnUnknownNameInsteadOfRunningNothing() {
        assertThatThrownBy(() -> Troublemaker.named(List.of("subscribe-loop", "typo")))
                .hasMessageStartingWith("unknown troublemaker typo; expected one of silent-sockets");
    }

    @Test
    void theReadmeDescribesEachOne() throws IOException {
        assertThat(Files.readString(Path.of("README.md")))
                .contains(Troublemaker.all().stream()
                        .map(each -> "| `" + each.name() + "` |")
                        .toList());
    }
}
