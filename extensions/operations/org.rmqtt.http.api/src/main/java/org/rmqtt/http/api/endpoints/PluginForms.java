package org.rmqtt.http.api.endpoints;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.osgi.framework.BundleContext;
import org.osgi.service.metatype.AttributeDefinition;
import org.osgi.service.metatype.MetaTypeService;
import org.osgi.service.metatype.ObjectClassDefinition;
import org.rmqtt.api.config.DeclaredKey;
import org.rmqtt.api.config.KeyCatalog;
import org.rmqtt.api.config.ValueType;
import org.rmqtt.http.api.http.Endpoint;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.node.AccessActions;
import org.rmqtt.http.api.node.NodeQueries;

/** The settings of a plug-in as its own bundle describes them for the Metatype service, and those of its lists of tables. */
public record PluginForms(
        BundleContext context, NodeQueries queries, KeyCatalog keys, Supplier<MetaTypeService> metatypes) {
    public void addTo(List<Endpoint> all) {
        queries.offer("plugin.settings", with -> {
            String plugin = with.get("plugin").getAsString();
            JsonArray rows = settings(KeyCatalog.pid(plugin));
            return queries.ask(queries.self(), "plugin.config", with).thenApply(values -> {
                keys.tableKeys(plugin, values.getAsJsonObject().keySet()).forEach(key -> rows.add(show(key)));
                return rows;
            });
        });
        all.add(new Endpoint(
                "GET",
                "/plugins/{id}/{plugin}/settings",
                "get_plugin_settings",
                "Describes the configuration keys of a plug-in",
                List.of(),
                request -> Endpoints.json(
                        queries.ask(request.node(), "plugin.settings", Json.of("plugin", request.path("plugin"))))));
    }

    /** The keys of a PID or a factory PID. */
    JsonArray settings(String pid) {
        MetaTypeService service = AccessActions.running(metatypes.get(), "org.apache.felix.metatype");
        return Json.array(Arrays.stream(context.getBundles())
                .map(service::getMetaTypeInformation)
                .filter(described -> described != null
                        && Stream.of(described.getPids(), described.getFactoryPids())
                                .filter(Objects::nonNull)
                                .flatMap(Stream::of)
                                .anyMatch(pid::equals))
                .limit(1)
                .map(described -> described
                        .getObjectClassDefinition(pid, null)
                        .getAttributeDefinitions(ObjectClassDefinition.ALL))
                .filter(Objects::nonNull)
                .flatMap(Arrays::stream)
                .map(PluginForms::show)
                .toList());
    }

    private static JsonObject show(AttributeDefinition key) {
        String type = switch (key.getType()) {
            case AttributeDefinition.BOOLEAN -> "flag";
            case AttributeDefinition.STRING, AttributeDefinition.PASSWORD, AttributeDefinition.CHARACTER -> "text";
            default -> "number";
        };
        return Json.of(
                "key",
                key.getID(),
                "name",
                Objects.requireNonNullElse(key.getName(), key.getID()),
                "description",
                Objects.requireNonNullElse(key.getDescription(), ""),
                "type",
                key.getCardinality() == 0 ? type : "list",
                "secret",
                key.getType() == AttributeDefinition.PASSWORD || KeyCatalog.isSecret(key.getID()),
                "defaults",
                Objects.requireNonNullElse(key.getDefaultValue(), List.of()),
                "options",
                Objects.requireNonNullElse(key.getOptionValues(), List.of()));
    }

    private static JsonObject show(DeclaredKey key) {
        List<?> defaults = key.absent() instanceof String[] some
                ? List.of(some)
                : Stream.ofNullable(key.absent()).toList();
        return Json.of(
                "key",
                key.name(),
                "name",
                key.name(),
                "description",
                key.description().isEmpty() ? key.type().allowed() : key.description(),
                "type",
                key.isList() ? "list" : key.absent() instanceof Boolean ? "flag" : "text",
                "secret",
                KeyCatalog.isSecret(key.name()),
                "required",
                key.isRequired(),
                "defaults",
                defaults.stream().map(String::valueOf).toList(),
                "options",
                key.type() instanceof ValueType.OneOf one ? one.words() : List.of());
    }
}
