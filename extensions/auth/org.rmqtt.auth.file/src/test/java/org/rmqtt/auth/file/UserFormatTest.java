package org.rmqtt.auth.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.support.hash.HashKind;
import org.rmqtt.test.support.format.FormatSample;
import org.rmqtt.test.support.format.Sample;

class UserFormatTest {
    private static final String OLD = "{SHA}" + "A".repeat(27) + "=";
    private static final String NEW = "$2y$10$" + "a".repeat(53);

    @FormatSample(
            file = "users/users.txt",
            writers = {PasswordFile.class, UserOverrides.class, WithdrawnPasswords.class})
    void users(Sample sample, @TempDir Path data) throws IOException {
        PasswordFile file = new PasswordFile(data.resolve("passwords"));
        file.put("changed", OLD);
        file.put("removed", OLD);
        WithdrawnPasswords withdrawn = new WithdrawnPasswords(file);
        withdrawn.recordLoaded(Map.of("withdrawn", new PasswordFile.User(OLD, null)), Map.of());
        withdrawn.recordLoaded(Map.of("changed", new PasswordFile.User(OLD, null)), Map.of());
        Files.delete(data.resolve("passwords.lock"));
        sample.addFiles(data);
        Map<String, PasswordFile.User> configured = file.readIfPresent();
        assertThat(configured).containsOnlyKeys("changed", "removed");

        Map<String, String> changes = new HashMap<>(Map.of("changed", NEW, "added", NEW));
        changes.put("removed", null);
        UserOverrides.in(data).put(changes, configured);
        sample.addProperties(data, "config/users");
        PasswordFile.User user = new PasswordFile.User(NEW, HashKind.BCRYPT);
        assertThat(UserOverrides.in(data).over(configured)).isEqualTo(Map.of("changed", user, "added", user));
    }
}
