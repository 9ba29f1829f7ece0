package org.rmqtt.tools.init;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PrivateFilesTest {
    /** A lone surrogate has no encoding, so its write fails after the file was created, as on a full disk. */
    private static final String UNWRITABLE = String.valueOf(Character.MIN_HIGH_SURROGATE);

    @Test
    void aFailedWriteNamesItsFileAndLeavesNothingBehind(@TempDir Path root) {
        PrivateFiles files = new PrivateFiles(root);
        Path failing = root.resolve("issued/.crl.pem");
        Map<Path, String> both = new TreeMap<>(Map.of(root.resolve("certs/pump.key"), "key", failing, UNWRITABLE));

        assertThatThrownBy(() -> files.put(failing, UNWRITABLE)).hasMessageContaining(failing.toString());
        assertThat(root).isEmptyDirectory();

        assertThatThrownBy(() -> files.create(both, List.of())).hasMessageContaining(failing.toString());
        assertThat(root).isEmptyDirectory();
    }
}
