package org.rmqtt.http.api.login;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.api.config.ScopeLog;
import org.rmqtt.http.api.figures.TaskFigures;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.MirrorFile;
import org.rmqtt.http.api.http.Scope;
import org.rmqtt.http.api.node.NodeQueries;
import org.rmqtt.test.support.format.FormatSample;
import org.rmqtt.test.support.format.RecordedNetwork;
import org.rmqtt.test.support.format.Sample;

class LoginFormatTest {
    private static Accounts open(Path data) {
        return new Accounts(data.resolve("accounts"), () -> 1000);
    }

    @FormatSample(
            file = "accounts-and-logins/pending.txt",
            writers = {AccountChange.class, CommittedAccounts.class})
    void committedAndPendingChanges(Sample sample, @TempDir Path data) throws IOException {
        Account alice = new Account("alice", Scope.OPERATE, "hash", 500);
        String value = CommittedAccounts.of(
                        new ScopeLog.Snapshot("accounts", 6, Map.of("alice", Json.GSON.toJson(alice.at(300)))))
                .encode(alice, new AccountChange.Id(400, 11));
        AccountChange change =
                new AccountChange(new AccountChange.Id(600, 12), "author", "alice", Scope.READ, "", "hash");
        AccountChange creation =
                new AccountChange(new AccountChange.Id(700, 13), "author", "bob", Scope.READ, "other", null);
        Accounts accounts = open(data);
        accounts.update(state -> state.withLocal(creation, 1000));
        accounts.learn(CommittedAccounts.of(new ScopeLog.Snapshot("accounts", 7, Map.of("alice", value))));
        accounts.update(state -> state.withPending(List.of(change)));
        NodeQueries queries = new NodeQueries(1, null, new TaskFigures(null, null));
        LoginStore logins = new LoginStore(data.resolve("logins"), () -> 1000);
        queries.use(new RecordedNetwork(sample).as(PeerNetwork.class, Json.bytes(Json.of("answer", Json.of())), 2L));

        new Replication(queries, accounts, logins, () -> true, Runnable::run)
                .pushAccount("alice")
                .toCompletableFuture()
                .join();
        sample.add("cluster configuration accounts/alice", value);
        sample.addFiles(data);

        assertThat(open(data).all()).isEqualTo(accounts.all());
        assertThat(open(data).state().pending()).containsExactly(change);
        assertThat(open(data).state().standalone()).containsExactly("bob");
    }

    @FormatSample(
            file = "accounts-and-logins/replicated.txt",
            writers = {
                Account.class,
                AccountFile.class,
                MirrorFile.class,
                Login.class,
                LoginStore.class,
                Replication.class
            })
    void accountsAndLogins(Sample sample, @TempDir Path data) throws IOException {
        Account account = new Account("alice", Scope.OPERATE, "hash", 500);
        List<Account> all = List.of(account, new Account("removed", Scope.READ, "", 600));
        Login login = new Login("id", "alice", "provider", account.derive("purpose"), Scope.OPERATE, 700, 2000, true);
        Accounts accounts = open(data);
        NodeQueries queries = new NodeQueries(1, null, new TaskFigures(null, null));
        Replication replication = new Replication(
                queries, accounts, new LoginStore(data.resolve("logins"), () -> 1000), () -> false, Runnable::run);
        RecordedNetwork network = new RecordedNetwork(sample);
        JsonObject empty = Json.of("accounts", List.of(), "logins", List.of());
        queries.use(network.as(PeerNetwork.class, Json.bytes(Json.of("answer", empty)), 2L));

        accounts.update(state -> state.withLatest(all, 1000));
        replication.pushAccount("alice").toCompletableFuture().join();
        replication.pushLogins(List.of(login)).toCompletableFuture().join();
        replication.pull();
        JsonObject pull = Json.of("what", "logins.pull", "with", Json.of("accounts", "", "logins", "", "version", -1));
        network.receive("rmqtt-http-api", new PeerNetwork.Question(2, Json.bytes(pull)));
        sample.addFiles(data);
        AccountScope scope = new AccountScope(accounts, () -> {});
        sample.add(
                "cluster configuration " + scope.name() + "/alice",
                scope.values().get("alice"));

        assertThat(open(data).all()).isEqualTo(all);
        assertThat(new LoginStore(data.resolve("logins"), () -> 1000).all()).containsExactly(login);
    }
}
