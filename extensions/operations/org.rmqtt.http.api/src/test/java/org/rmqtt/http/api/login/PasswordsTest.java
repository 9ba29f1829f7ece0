package org.rmqtt.http.api.login;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.Scope;
import org.rmqtt.support.login.SignInLimit;

class PasswordsTest {
    private static final String RIGHT = "é".repeat(36);
    private static final String HASH = Passwords.hash(RIGHT);
    /** It is refused without hashing, and bcrypt alone would accept it. */
    private static final String WRONG = RIGHT + "x";

    private static final Account ADA = new Account("ada", Scope.READ, HASH, 1);

    private long nanos;
    private Accounts accounts;
    private Passwords passwords;

    @BeforeEach
    void createAccounts(@TempDir Path directory) {
        accounts = new Accounts(directory.resolve("accounts"), () -> 1);
        accounts.update(state -> state.withLatest(List.of(ADA, new Account("ops", Scope.READ, HASH, 1)), 1));
        passwords = new Passwords(accounts, () -> nanos);
    }

    private int status(String name, String password, String address, String device) {
        try {
            passwords.verify(name, password, address, device);
            return 200;
        } catch (ApiException e) {
            return e.status();
        }
    }

    @Test
    void aStrangerIsStoppedAndLocksNobodyOut() {
        for (int i = 0; i < SignInLimit.FAILURES_PER_NAME; i++) {
            assertThat(status("ada", WRONG, "[2001:db8:0:1:0:0:0:" + i + "]", "guess" + i))
                    .isEqualTo(401);
        }
        String shared = "[2001:db8:0:1:a:b:c:d]";

        assertThat(status("ada", RIGHT, shared, "")).isEqualTo(429);
        assertThat(status("ops", RIGHT, shared, "")).isEqualTo(200);
        assertThat(status("ada", RIGHT, "[2001:db8:0:2:0:0:0:1]", "")).isEqualTo(200);
        assertThat(status("ada", RIGHT, shared, Passwords.device(ADA))).isEqualTo(200);
        nanos += Duration.ofSeconds(30).toNanos();
        assertThat(status("ada", RIGHT, shared, "")).isEqualTo(200);
    }

    @Test
    void oneAddressCannotTryManyNamesAndAKnownBrowserIsLimitedToo() {
        for (int i = 0; i < SignInLimit.FAILURES_PER_SOURCE; i++) {
            assertThat(status("name" + i, WRONG, "192.0.2.1", "")).isEqualTo(401);
        }
        assertThat(status("ada", RIGHT, "192.0.2.1", "")).isEqualTo(429);

        for (int i = 0; i < SignInLimit.FAILURES_PER_NAME; i++) {
            assertThat(status("ada", WRONG, "192.0.2.1", Passwords.device(ADA))).isEqualTo(401);
        }
        assertThat(status("ada", RIGHT, "192.0.2.2", Passwords.device(ADA))).isEqualTo(429);
    }

    @Test
    void simultaneousCorrectSignInsAllSucceed() throws Exception {
        int count = 3 * SignInLimit.FAILURES_PER_NAME;
        CyclicBarrier start = new CyclicBarrier(count);
        Callable<Integer> signIn = () -> {
            start.await();
            return status("ada", RIGHT, "192.0.2.1", "");
        };
        ExecutorService threads = Executors.newFixedThreadPool(count);
        try {
            for (Future<Integer> status : threads.invokeAll(Collections.nCopies(count, signIn))) {
                assertThat(status.get()).isEqualTo(200);
            }
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    void successesAreNotLimitedAndEndWithThePassword() {
        for (int i = 0; i < 2 * SignInLimit.FAILURES_PER_SOURCE; i++) {
            assertThat(status("ada", RIGHT, "192.0.2.1", "")).isEqualTo(200);
        }

        Account changed = new Account("ada", Scope.READ, Passwords.hash("another one"), 2);
        accounts.update(state -> state.withLatest(List.of(changed), 1));

        assertThat(status("ada", RIGHT, "192.0.2.1", "")).isEqualTo(401);
        assertThat(status("unknown", RIGHT, "192.0.2.1", "")).isEqualTo(401);
    }
}
