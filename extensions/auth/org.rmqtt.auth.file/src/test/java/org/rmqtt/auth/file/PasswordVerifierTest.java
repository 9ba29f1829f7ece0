package org.rmqtt.auth.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.bouncycastle.crypto.generators.OpenBSDBCrypt;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.overload.ClientSource;
import org.rmqtt.api.overload.PendingResult;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.support.SlowChecks;
import org.rmqtt.support.hash.GeneratedSecret;
import org.rmqtt.support.hash.HashKind;

class PasswordVerifierTest {
    private static final int DEVICES = 1000;

    /** At the default cost, one core computes about this many hashes before a timeout of 5 s. */
    private static final int HASHES_PER_TIMEOUT = 60;

    private final SlowChecks checks = new SlowChecks("test");
    private final PasswordVerifier verifier = new PasswordVerifier(checks);

    /** Its name is its password. */
    private record Device(String name, PasswordFile.User user) {
        Device(String name) {
            this(
                    name,
                    new PasswordFile.User(
                            OpenBSDBCrypt.generate(name.getBytes(UTF_8), new byte[16], 4), HashKind.BCRYPT));
        }
    }

    private CompletableFuture<AuthDecision> login(Device device, String password) {
        return verifier.verify(
                        new ClientSource("nat", device.name(), device.name()),
                        device.user(),
                        password.getBytes(UTF_8),
                        AuthDecision.ALLOW)
                .toCompletableFuture();
    }

    @Test
    void aFleetThatTimesOutAndRetriesCostsAboutOneHashPerDevice() {
        List<Device> waiting = IntStream.range(0, DEVICES)
                .mapToObj(i -> new Device("device" + i))
                .toList();
        while (!waiting.isEmpty()) {
            List<CompletableFuture<AuthDecision>> attempts = new ArrayList<>();
            waiting.forEach(device -> attempts.add(login(device, device.name())));
            int served = Math.min(HASHES_PER_TIMEOUT, attempts.size());
            assertThat(attempts.subList(0, served))
                    .allMatch(attempt -> attempt.join().equals(AuthDecision.ALLOW));
            attempts.forEach(PendingResult::abandon);
            // the worst case: half of the results come too late for their clients
            waiting = waiting.subList((served + 1) / 2, waiting.size());
        }
        assertThat(verifier.hashes()).isBetween((long) DEVICES, DEVICES * 12L / 10);
    }

    @Test
    void anOutdatedPasswordIsHashedOnceAndDoesNotBlockTheRightOne() {
        Device device = new Device("pump");
        for (int i = 0; i < 3; i++) {
            assertThat(login(device, "outdated").join()).isEqualTo(AuthDecision.BAD_CREDENTIALS);
            assertThat(login(device, "pump").join()).isEqualTo(AuthDecision.ALLOW);
        }
        assertThat(verifier.hashes()).isEqualTo(2);
    }

    @Test
    void aGeneratedSecretDoesNotWaitBehindSlowHashes() {
        CompletableFuture<AuthDecision> slowHash = new CompletableFuture<>();
        checks.setThreads(1);
        PendingResult<AuthDecision> running = checks.run(new ClientSource("nat", "ada", "ada"), 0, slowHash::join);
        GeneratedSecret generated = new GeneratedSecret();
        Device device = new Device("pump", new PasswordFile.User(generated.hash(), HashKind.of(generated.hash())));
        assertThat(login(device, generated.secret())).isCompletedWithValue(AuthDecision.ALLOW);
        assertThat(login(device, "wrong")).isCompletedWithValue(AuthDecision.BAD_CREDENTIALS);
        slowHash.complete(AuthDecision.ALLOW);
        running.join();
    }
}
