package org.rmqtt.config.sync;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.config.key.Catalog;

class HttpKeystoreTest {
    @Test
    void anUnusableFileIsReadAgainAfterARepairThatKeepsItsModificationTime(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("both.pem"), "");
        FileTime time = Files.getLastModifiedTime(file);
        HttpKeystore keystore = new HttpKeystore(directory, () -> false);
        keystore.atStart(Map.of(Catalog.HTTP_PID, Map.of("cert", file.toString(), "key", file.toString())));
        assertThat(List.of(keystore.isStale(), keystore.isStale())).containsOnly(false);

        Files.setLastModifiedTime(Files.writeString(file, "repaired"), time);

        assertThat(List.of(keystore.isStale(), keystore.isStale())).endsWith(true);
    }
}
