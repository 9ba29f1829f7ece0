package org.rmqtt.http.api.endpoints;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.rmqtt.api.config.SettingsLog;
import org.rmqtt.api.time.BrokerTime;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.Endpoint;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.Reply;
import org.rmqtt.http.api.http.Request;
import org.rmqtt.http.api.node.ClusterChanges;

/** Plug-ins on all nodes, and the history of the cluster configuration. */
public record ConfigEndpoints(ClusterChanges changes) {
    public void addTo(List<Endpoint> all) {
        all.add(new Endpoint(
                "PUT",
                "/plugins/all/{plugin}/config",
                "set_cluster_plugin_config",
                "Changes keys of a plug-in's configuration on all nodes",
                List.of(),
                this::configure));
        all.add(new Endpoint(
                "PUT",
                "/plugins/all/{plugin}/load",
                "load_cluster_plugin",
                "Starts a plug-in on all nodes",
                List.of(),
                request -> changes.run(request.caller(), request.path("plugin"), true)));
        all.add(new Endpoint(
                "PUT",
                "/plugins/all/{plugin}/unload",
                "unload_cluster_plugin",
                "Stops a plug-in on all nodes",
                List.of(),
                request -> changes.run(request.caller(), request.path("plugin"), false)));
        all.add(new Endpoint(
                "GET",
                "/config/history",
                "get_config_history",
                "Lists the latest versions of the cluster configuration, newest first",
                List.of("limit"),
                request -> Endpoints.done(Json.array(changes.history().stream()
                        .limit(request.limit())
                        .map(ConfigEndpoints::show)
                        .toList()))));
        all.add(new Endpoint(
                "POST",
                "/config/history/{version}/rollback",
                "roll_back_config",
                "Restores the values from before a version, as a new version",
                List.of(),
                request -> changes.rollBack(request.caller(), version(request))));
    }

    private static long version(Request request) {
        String text = request.path("version");
        if (!text.matches("\\d{1,18}")) {
            throw ApiException.bad("version '" + text + "' is not a number");
        }
        return Long.parseLong(text);
    }

    private static JsonObject show(SettingsLog.Revision revision) {
        List<JsonObject> keys = revision.changes().stream()
                .map(change -> Json.of("key", change.key(), "before", change.before(), "after", change.after()))
                .toList();
        return Json.of(
                "version",
                revision.version(),
                "ts",
                BrokerTime.toSystem(revision.timeMillis()),
                "author",
                revision.author(),
                "changes",
                keys);
    }

    private CompletionStage<Reply> configure(Request request) {
        return changes.configure(
                request.caller(), request.path("plugin"), request.object().json());
    }
}
