package org.rmqtt.http.api.login;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.http.api.figures.TaskFigures;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.Scope;
import org.rmqtt.http.api.node.NodeQueries;
import org.rmqtt.test.support.format.FormatSample;
import org.rmqtt.test.support.format.RecordedNetwork;
import org.rmqtt.test.support.format.Sample;

class LoginFormatTest {
    @FormatSample(
            file = "accounts-and-logins/replicated.txt",
            writers = {Account.class, Accounts.class, Login.class, LoginStore.class, Replication.class})
    void accountsAndLogins(Sample sample, @TempDir Path data) throws IOException {
        Account account = new Account("alice", Scope.OPERATE, "hash", 500);
        List<Account> all = List.of(account, new Account("removed", Scope.READ, "", 600));
        Login login = new Login("id", "alice", "provider", account.derive("purpose"), Scope.OPERATE, 700, 2000, true);
        Accounts accounts = new Accounts(data.resolve("accounts"), () -> 1000, () -> {});
        NodeQueries queries = new NodeQueries(1, null, new TaskFigures(null, null));
        Replication replication =
                new Replication(queries, accounts, new LoginStore(data.resolve("logins"), () -> 1000), Runnable::run);
        RecordedNetwork network = new RecordedNetwork(sample);
        JsonObject empty = Json.of("accounts", List.of(), "logins", List.of());
        queries.use(network.as(PeerNetwork.class, Json.bytes(Json.of("answer", empty)), 2L));

        replication.push(all, List.of(login)).toCompletableFuture().join();
        replication.pull();
        JsonObject pull = Json.of("what", "logins.pull", "with", Json.of("accounts", "", "logins", ""));
        network.receive("rmqtt-http-api", new PeerNetwork.Question(2, Json.bytes(pull)));
        sample.addFiles(data);
        sample.add(
                "cluster configuration " + accounts.name() + "/alice",
                accounts.values().get("alice"));

        assertThat(new Accounts(data.resolve("accounts"), () -> 1000, () -> {}).all())
                .isEqualTo(all);
        assertThat(new LoginStore(data.resolve("logins"), () -> 1000).all()).containsExactly(login);
    }
}
