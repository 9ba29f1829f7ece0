package org.rmqtt.auth.file;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.rmqtt.api.config.Table;
import org.rmqtt.support.hash.HashKind;

/** Estimates the CPU time of one login of each user. It times the cheapest hash of each kind, and scales that to the others. */
final class LoginCost {
    /** Long enough for the JIT compiler. */
    private static final long SAMPLE_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    private static final byte[] SAMPLE_PASSWORD = "a password".getBytes(StandardCharsets.UTF_8);

    private LoginCost() {}

    /** The hashes of the users in all files that the settings name, and of those that were added at run time. */
    static List<String> hashes(Table settings, Function<String, Path> files, Path dataDir) throws IOException {
        Map<Path, List<String>> byFile = new HashMap<>();
        for (Table listener : settings.tables("listeners")) {
            if (!listener.text("password_file").isEmpty()) {
                Path path = files.apply(listener.text("password_file"));
                byFile.put(path, hashesOf(new PasswordFile(path).readIfPresent()));
            }
            if (!listener.text("dynamic_security_file").isEmpty()) {
                Path path = files.apply(listener.text("dynamic_security_file"));
                byFile.put(
                        path,
                        new AccessFiles()
                                .dynamicSecurity(path).content().accounts().values().stream()
                                        .flatMap(account -> Stream.ofNullable(account.hash()))
                                        .toList());
            }
        }
        Path main = files.apply(settings.text("password_file"));
        byFile.put(main, hashesOf(UserOverrides.in(dataDir).preview(new PasswordFile(main).readIfPresent())));
        return byFile.values().stream().flatMap(List::stream).toList();
    }

    private static List<String> hashesOf(Map<String, PasswordFile.User> users) {
        return users.values().stream()
                .filter(user -> user.kind() != null)
                .map(PasswordFile.User::hash)
                .toList();
    }

    static Duration estimate(List<String> hashes, ToLongFunction<String> nanosToVerify) {
        double nanos = 0;
        for (Map.Entry<HashKind, List<String>> group :
                hashes.stream().collect(Collectors.groupingBy(HashKind::of)).entrySet()) {
            HashKind kind = group.getKey();
            String cheapest = Collections.min(group.getValue(), Comparator.comparingLong(kind::workFactor));
            long work = group.getValue().stream().mapToLong(kind::workFactor).sum();
            nanos += (double) work / kind.workFactor(cheapest) * nanosToVerify.applyAsLong(cheapest);
        }
        return Duration.ofNanos((long) nanos);
    }

    /** The time of the fastest of several verifications. */
    static long measure(String hash) {
        HashKind kind = HashKind.of(hash);
        long fastest = Long.MAX_VALUE;
        long start = System.nanoTime();
        for (int runs = 0; runs < 2 || System.nanoTime() - start < SAMPLE_NANOS; runs++) {
            long before = System.nanoTime();
            kind.isOf(hash, SAMPLE_PASSWORD);
            fastest = Math.min(fastest, System.nanoTime() - before);
        }
        return fastest;
    }
}
