package org.rmqtt.http.api.node;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.rmqtt.api.operation.AlarmKind;
import org.rmqtt.api.operation.AlarmSource.Condition;
import org.rmqtt.support.file.ExpectedFile;

/** Raises an alarm while the file of the tokens or of the accounts is lost. Thread-safe. */
public final class AccessFileWatch {
    /** By the subject of the alarm. */
    private final Map<String, ExpectedFile> files;

    /** {@code usesLog} tells whether the Raft log replaces the files. Blocks. */
    public AccessFileWatch(Path tokens, Path accounts, BooleanSupplier usesLog) {
        files = Map.of(
                "lost token file",
                new ExpectedFile(tokens, "loses its tokens, and may accept a replaced http_bearer_token", usesLog),
                "lost account file",
                new ExpectedFile(accounts, "loses its accounts", usesLog));
        check();
    }

    /** To be called periodically. Blocks. */
    public void check() {
        files.values().forEach(ExpectedFile::check);
    }

    /** The alarms about lost files. */
    public List<Condition> conditions() {
        return files.entrySet().stream()
                .flatMap(file -> file.getValue().loss().stream()
                        .map(text -> new Condition(AlarmKind.CONFIGURATION, file.getKey(), text)))
                .toList();
    }
}
