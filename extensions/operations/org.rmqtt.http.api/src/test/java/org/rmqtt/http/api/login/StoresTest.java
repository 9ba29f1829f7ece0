package org.rmqtt.http.api.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.http.api.http.Scope;

class StoresTest {
    @TempDir
    Path directory;

    private long now = 1000;

    private Accounts accounts() {
        return new Accounts(directory.resolve("accounts"), () -> now);
    }

    private void merge(Accounts accounts, Account account) {
        accounts.updateDurably(state -> state.withLatest(List.of(account), now));
    }

    private LoginStore logins() {
        return new LoginStore(directory.resolve("logins"), () -> now);
    }

    private static Login login(String id, String name, long created) {
        return new Login(id, name, "", "", Scope.READ, created, 2000, false);
    }

    @Test
    void aRemovalSurvivesARestartAndAStaleNodeWhoseClockIsAhead() {
        Accounts accounts = accounts();
        Account stale = new Account("ada", Scope.READ, "hash", now + 60_000);
        merge(accounts, stale);
        assertThat(accounts().find("ada")).contains(stale);

        AccountChange removal = new AccountChange(new AccountChange.Id(now, 1), "ops", "ada", null, "", null);
        accounts.updateDurably(state -> state.withLocal(removal, now));
        Accounts restarted = accounts();
        merge(restarted, stale);

        assertThat(restarted.existing()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "null", "[null]", "[{\"name\":\"ada\"}]", "[{"})
    void aDamagedAccountFileDoesNotOpenTheApi(String text) throws IOException {
        Files.writeString(directory.resolve("accounts"), text);

        assertThatIllegalStateException().isThrownBy(this::accounts).withMessageContaining("restore it");
    }

    @Test
    void aLoginSurvivesARestartUntilItExpires() {
        logins().merge(List.of(login("a", "ada", 1)));
        now = 1999;
        LoginStore restarted = logins();
        assertThat(restarted.find("a")).isPresent();

        now = 2000;

        assertThat(restarted.find("a")).isEmpty();
        restarted.merge(List.of());
        assertThat(restarted.all()).isEmpty();
    }

    @Test
    void anEndedLoginNeverReturnsAndOnePersonCannotPushOutAnother() {
        Login first = login("first", "ada", 1);
        logins().merge(List.of(first.end(), login("other", "ops", 0)));
        LoginStore store = logins();

        for (int i = 0; i < LoginStore.MAX_PER_PERSON + 2; i++) {
            store.merge(List.of(login("later" + i, "ada", 2 + i)));
            store.merge(List.of(first));
            assertThat(store.find("first")).isEmpty();
        }

        assertThat(store.all()).hasSize(LoginStore.MAX_PER_PERSON + 1);
        assertThat(store.find("other")).isPresent();
    }

    @Test
    void signingInWorksWhileTheFileCannotBeWritten() throws IOException {
        LoginStore store =
                new LoginStore(Files.createFile(directory.resolve("file")).resolve("logins"), () -> now);

        store.merge(List.of(login("a", "ada", 1)));

        assertThat(store.find("a")).isPresent();
    }

    @Test
    void loginsAreWrittenAgainWhenTheDiskHasSpace(@TempDir Path data) throws IOException {
        Path file = data.resolve("logins");
        Login ended = new Login("ended", "ada", "", "", Scope.READ, 1, 9, false);
        Login other = new Login("other", "bob", "", "", Scope.READ, 1, 9, false);
        LoginStore store = new LoginStore(file, () -> 2);
        store.merge(List.of(ended, other));
        Path obstacle = Files.createDirectories(data.resolve("logins.new/obstacle"));
        store.merge(List.of(ended.end()));
        assertThat(file).doesNotExist();

        Files.delete(obstacle);
        store.merge(List.of());

        assertThat(new LoginStore(file, () -> 2).all()).containsExactly(ended.end(), other);
    }
}
