package org.rmqtt.http.api.login;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.support.file.UnsavedChanges;

/**
 * The content of {@code http-api-accounts}: a JSON array of the accounts in effect. An earlier release ignores the further fields, so
 * it enforces the pending withdrawals too, and drops those fields when it writes the file.
 */
record AccountFile(AccountState state) {
    private static final String STANDALONE = "standalone";
    private static final String LINEAGE = "lineage";
    private static final String CONFIRMED = "confirmed";
    private static final String PENDING = "pending";

    /** Fails if the file is damaged, because going on without it would lose the accounts and their removals. */
    static AccountFile read(Path file) {
        try {
            return UnsavedChanges.read(file)
                    .map(text -> parse(Json.GSON.fromJson(text, JsonObject[].class)))
                    .orElseGet(() -> new AccountFile(AccountState.EMPTY));
        } catch (IOException | RuntimeException e) {
            throw new IllegalStateException(
                    "failed to read the account file " + file + "; restore it, or delete it to remove all accounts", e);
        }
    }

    private static AccountFile parse(JsonObject[] rows) {
        Map<String, Account> known = new TreeMap<>();
        Map<String, List<AccountChange.Id>> lineage = new TreeMap<>();
        Set<String> standalone = new HashSet<>();
        List<AccountChange> pending = new ArrayList<>();
        for (JsonObject row : rows) {
            Account account = Json.GSON.fromJson(row.has(CONFIRMED) ? row.get(CONFIRMED) : row, Account.class);
            known.put(account.name(), account);
            if (row.has(LINEAGE)) {
                lineage.put(account.name(), List.of(Json.GSON.fromJson(row.get(LINEAGE), AccountChange.Id[].class)));
            }
            if (row.has(STANDALONE)) {
                standalone.add(account.name());
            }
            if (row.has(PENDING)) {
                pending.addAll(List.of(Json.GSON.fromJson(row.get(PENDING), AccountChange[].class)));
            }
        }
        pending.sort(Comparator.comparingLong(change -> change.id().time()));
        return new AccountFile(new AccountState(known, lineage, standalone, pending, CommittedAccounts.UNKNOWN));
    }

    byte[] bytes() {
        Map<String, Account> confirmed = state.confirmed();
        JsonArray rows = new JsonArray();
        state.effective().forEach((name, account) -> {
            JsonObject row = Json.GSON.toJsonTree(account).getAsJsonObject();
            List<AccountChange> pending = state.pending().stream()
                    .filter(change -> change.name().equals(name))
                    .toList();
            if (!pending.isEmpty()) {
                row.add(CONFIRMED, Json.GSON.toJsonTree(confirmed.get(name)));
                row.add(PENDING, Json.GSON.toJsonTree(pending));
            }
            if (!state.lineage().getOrDefault(name, List.of()).isEmpty()) {
                row.add(LINEAGE, Json.GSON.toJsonTree(state.lineage().get(name)));
            }
            if (state.standalone().contains(name)) {
                row.addProperty(STANDALONE, true);
            }
            rows.add(row);
        });
        return Json.bytes(rows);
    }
}
