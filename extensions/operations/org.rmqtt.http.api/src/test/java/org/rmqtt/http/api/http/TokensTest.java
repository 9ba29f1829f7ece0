package org.rmqtt.http.api.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TokensTest {
    @TempDir
    Path folder;

    private long now = 1000;

    private Tokens open(String node, String main) {
        return new Tokens(folder.resolve(node), main, () -> now);
    }

    private static String create(Tokens tokens, String name, Scope scope, long millis) {
        Tokens.Issued issued = tokens.issue(name, scope, millis);
        tokens.add(issued.token());
        return issued.secret();
    }

    @Test
    void invalidUtf8IsDamage() throws IOException {
        create(open("a", "main"), "ci", Scope.READ, 0);
        Path file = folder.resolve("a");
        Files.writeString(file, Files.readString(file).replace("\"ci\"", "\"ç\""), StandardCharsets.ISO_8859_1);

        assertThatThrownBy(() -> open("a", "main")).hasMessageContaining("failed to read the token file");
    }

    @Test
    void aTokenEndsOnTimeAndItsFileHasNoSecret() throws IOException {
        String secret = create(open("a", "main-secret"), "ci", Scope.READ, 500);
        assertThat(Files.readString(folder.resolve("a"))).doesNotContain(secret, "main-secret");
        now = 1499;
        assertThat(open("a", "main-secret").caller(secret)).contains(new Caller("ci", Scope.READ));
        now = 1500;
        assertThat(open("a", "main-secret").caller(secret)).isEmpty();
    }

    @Test
    void aNodeThatWasAwayBringsNoRevokedTokenBack() {
        Tokens here = open("a", "m");
        Tokens away = open("b", "m");
        String old = create(here, "ci", Scope.OPERATE, 0);
        away.merge(here.all());
        here.merge(here.revocation("ci"));
        String fresh = create(here, "ci", Scope.READ, 0);
        here.merge(away.all());
        away.merge(here.all());
        assertThat(away.digest()).isEqualTo(here.digest());
        assertThat(away.caller(old)).isEmpty();
        assertThat(away.caller(fresh)).isPresent();
    }

    @Test
    void anUnpersistedRevocationOutlastsARestartOfThePlugIn() throws IOException {
        Tokens before = open("a", "m");
        String secret = create(before, "ci", Scope.OPERATE, 0);
        Path obstacle = Files.createDirectories(folder.resolve("a.new/occupied"));
        before.learn(before.revocation("ci"));
        before.file().trySave();
        assertThat(before.file().failure()).isPresent();

        Tokens after = open("a", "m");
        assertThat(after.caller(secret)).isEmpty();

        Files.delete(obstacle);
        after.file().trySave();
        Files.copy(folder.resolve("a"), folder.resolve("copy"));
        assertThat(open("copy", "m").caller(secret)).isEmpty();
    }

    @Test
    void theMainTokenThatWasSetLastCounts() {
        open("a", "file").replaceMain("api");
        assertThat(open("a", "file").caller("api")).isPresent();
        assertThat(open("a", "file").caller("file")).isEmpty();
        assertThat(open("a", "edited").caller("edited")).isPresent();
        assertThat(open("a", "file").caller("api")).isEmpty();
    }

    @Test
    void aReplacedMainTokenDoesNotReturnWithItsLine() {
        Tokens tokens = open("a", "file");
        tokens.replaceMain("api");

        List.of("", "file").forEach(tokens::configure);
        assertThat(tokens.main()).isEqualTo(Tokens.hash("api"));

        tokens.configure("edited");
        tokens.replaceMain("edited");
        assertThat(open("a", "file").main()).isEqualTo(Tokens.hash("edited"));
    }

    @Test
    void aMainTokenFromTheApiDoesNotDependOnTheLineThatItReplaced() {
        Tokens tokens = open("a", "file");
        tokens.replaceMain("api");
        tokens.configure("");

        assertThat(List.of(tokens, open("a", "")))
                .allMatch(each -> each.caller("api").isPresent() && each.hasMain());
        tokens.replaceMain("");
        tokens.configure("file");
        assertThat(List.of("api", "file"))
                .allMatch(secret -> tokens.caller(secret).isEmpty());
    }

    @Test
    void aMainTokenFromTheFileEndsWithItsLine() {
        Tokens tokens = open("a", "file");
        tokens.replaceMain("api");
        List.of("edited", "file").forEach(tokens::configure);

        for (Tokens each : List.of(tokens, open("a", "file"))) {
            assertThat(List.of("file", "api", "edited", ""))
                    .allMatch(secret -> each.caller(secret).isEmpty());
            assertThat(each.hasMain()).isTrue();
        }
        assertThat(open("a", "new").caller("new")).isPresent();
    }

    @Test
    void noMainTokenThatTheApiHasEverReplacedReturnsWithItsLine() {
        Tokens tokens = open("a", "first");
        tokens.replaceMain("api");
        tokens.configure("second");
        tokens.replaceMain("api again");
        tokens.configure("first");

        for (Tokens each : List.of(tokens, open("a", "first"))) {
            assertThat(each.caller("first")).isEmpty();
            assertThat(each.isLocked()).isTrue();
        }
        tokens.replaceMain("first");
        assertThat(tokens.caller("first")).isPresent();
    }

    @Test
    void aMainTokenThatTheApiHasSetAgainMayReturnToTheFile() {
        Tokens tokens = open("a", "file");
        List.of("api", "file").forEach(tokens::replaceMain);
        List.of("edited", "file").forEach(tokens::configure);

        assertThat(tokens.caller("file")).isPresent();
    }

    @Test
    void aDamagedFileOpensNothing() throws IOException {
        for (String text : List.of("", "{}", "{\"main\":", "{\"tokens\":[{}]}")) {
            Files.writeString(folder.resolve("a"), text);
            assertThatThrownBy(() -> open("a", "")).hasMessageContaining("failed to read the token file");
        }
    }
}
