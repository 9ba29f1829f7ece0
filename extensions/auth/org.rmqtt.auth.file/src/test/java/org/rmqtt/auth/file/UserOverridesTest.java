package org.rmqtt.auth.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.support.hash.HashKind;

class UserOverridesTest {
    private static final PasswordFile.User FIRST = user("first");
    private static final PasswordFile.User SECOND = user("second");

    @TempDir
    Path directory;

    private static PasswordFile.User user(String password) {
        String hash = HashKind.hash(password);
        return new PasswordFile.User(hash, HashKind.of(hash));
    }

    /** A new instance, as after a restart. */
    private UserOverrides overrides() {
        return new UserOverrides(directory.resolve("users"));
    }

    @Test
    void aDeletedUserStaysDeletedUntilItsLineIsEdited() throws IOException {
        overrides().put(Collections.singletonMap("ada", null), Map.of("ada", FIRST));
        assertThat(overrides().over(Map.of())).isEmpty();
        assertThat(overrides().over(Map.of("ada", FIRST, "bob", FIRST))).containsOnlyKeys("bob");
        assertThat(overrides().over(Map.of("ada", SECOND))).isEqualTo(Map.of("ada", SECOND));
        assertThat(overrides().over(Map.of("ada", FIRST))).isEqualTo(Map.of("ada", FIRST));
    }

    @Test
    void aDeletedUserStaysDeletedWhenAnEditorRemovesTrailingSpaces() throws IOException {
        overrides().put(Collections.singletonMap("ada", null), Map.of("ada", FIRST));
        Path file = directory.resolve("users");

        Files.write(file, Files.readAllLines(file).stream().map(String::strip).toList());

        assertThat(overrides().over(Map.of("ada", FIRST))).isEmpty();
    }

    @Test
    void aChangedPasswordDoesNotOutliveTheUsersLine() throws IOException {
        overrides().put(Map.of("ada", SECOND.hash(), "eve", FIRST.hash()), Map.of("ada", FIRST));
        assertThat(overrides().over(Map.of("ada", FIRST))).isEqualTo(Map.of("ada", SECOND, "eve", FIRST));
        assertThat(overrides().over(Map.of("bob", FIRST))).containsOnlyKeys("bob", "eve");
    }

    @Test
    void aChangeThatThePasswordFileHasLeavesNoOverride() throws IOException {
        overrides().put(Map.of("ada", SECOND.hash()), Map.of("ada", FIRST));
        overrides().put(Map.of("ada", FIRST.hash()), Map.of("ada", FIRST));
        assertThat(overrides().isEmpty()).isTrue();
    }
}
