package org.rmqtt.http.api.endpoints;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.access.Ban;
import org.rmqtt.api.access.Bans;
import org.rmqtt.api.access.Users;
import org.rmqtt.api.config.ClusterConfig;
import org.rmqtt.api.config.ScopeLog;
import org.rmqtt.http.api.figures.TaskFigures;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.Caller;
import org.rmqtt.http.api.http.Endpoint;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.Reply;
import org.rmqtt.http.api.http.Request;
import org.rmqtt.http.api.http.Scope;
import org.rmqtt.http.api.node.AccessActions;
import org.rmqtt.http.api.node.ClusterChanges;
import org.rmqtt.http.api.node.NodeQueries;
import org.rmqtt.test.support.format.Stub;

/** A node of a Raft cluster whose password file is empty, and whose disk is full. */
class AccessEndpointsTest {
    private final Map<String, String> inLog = new HashMap<>();
    private Optional<Ban> ban = Optional.of(Ban.of("clientid", "thief", "forever", ""));
    private boolean hasQuorum = true;
    private Caller caller = new Caller("ada", Scope.ADMINISTER);

    @SuppressWarnings("FutureReturnValueIgnored") // the stubs return them as Objects
    private Reply call(String name, Map<String, String> query, JsonObject body) {
        Stub.Answer lift = call -> {
            ban = Optional.empty();
            return failedFuture(new IllegalStateException("not yet persisted"));
        };
        Stub.Answer find = call -> ban;
        Bans bans = Stub.of(Bans.class, Map.of("find", find, "lift", lift));
        Users users = Stub.of(Users.class, Map.of("all", new TreeMap<>(), "hash", "hash"));
        ScopeLog log = Stub.of(
                ScopeLog.class,
                Map.of(
                        "isAvailable",
                        true,
                        "catchUp",
                        completedFuture(hasQuorum),
                        "read",
                        new ScopeLog.Snapshot("users", 1, inLog)));
        ClusterConfig config = Stub.of(
                ClusterConfig.class,
                Map.of(
                        "requiresLog", true,
                        "change", completedFuture(2L),
                        "whenApplied", completedFuture(null),
                        "revoke", completedFuture(new ClusterConfig.Revoked(hasQuorum ? 2 : 0, "", Map.of()))));
        NodeQueries queries = new NodeQueries(
                1, (what, with) -> failedFuture(ApiException.missing("unknown user")), new TaskFigures(null, null));
        List<Endpoint> all = new ArrayList<>();
        new AccessEndpoints(
                        queries,
                        null,
                        new AccessActions(null, null, () -> users, Runnable::run),
                        () -> bans,
                        new ClusterChanges(queries, () -> config, log, null, List.of(), Runnable::run))
                .addTo(all);
        return all.stream()
                .filter(endpoint -> endpoint.name().equals(name))
                .findAny()
                .orElseThrow()
                .handler()
                .apply(new Request(Map.of(), query, body, null, new JsonObject(), "", 100, caller))
                .toCompletableFuture()
                .join();
    }

    private String removeUser() {
        return call("remove_user", Map.of("username", "pump"), null).text();
    }

    private Reply liftBan() {
        return call("lift_ban", Map.of("kind", "clientid", "value", "thief"), null);
    }

    @Test
    void aUserThatNoFileHasIsRemovedIfTheLogMayHaveIt() {
        assertThatThrownBy(this::removeUser).hasMessageContaining("unknown user pump");

        hasQuorum = false;
        assertThat(removeUser()).contains("pending");

        hasQuorum = true;
        inLog.put("pump", "hash");
        assertThat(removeUser()).contains("version");
    }

    @Test
    void aLiftedBanThatIsNotPersistedIsNoFailure() {
        assertThat(liftBan().notice()).contains("not yet persisted");
    }

    @Test
    void aCallerWhomTheLogHasRemovedGrantsNothing() {
        caller = new Caller("eve", Scope.ADMINISTER, Caller.Kind.ACCOUNT, () -> {
            throw new ApiException(401, "removed");
        });

        assertThatThrownBy(() -> call("set_user", Map.of(), Json.of("username", "eve", "password", "pw")))
                .hasMessageContaining("removed");
        assertThatThrownBy(this::liftBan).hasMessageContaining("removed");
        assertThat(ban).isPresent();
    }
}
