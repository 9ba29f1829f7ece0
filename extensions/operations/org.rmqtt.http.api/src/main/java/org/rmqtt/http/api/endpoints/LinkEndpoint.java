package org.rmqtt.http.api.endpoints;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.Body;
import org.rmqtt.http.api.http.Endpoint;
import org.rmqtt.http.api.http.Failures;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.Reply;
import org.rmqtt.http.api.http.Request;
import org.rmqtt.http.api.node.ClusterChanges;
import org.rmqtt.support.link.LinkSetup;

/** Grants a link, as {@code rmqttd link add} does. */
public record LinkEndpoint(BundleContext context, ClusterChanges changes, Executor executor) {
    private static final int MAX_FILTERS = 1000;

    public void addTo(List<Endpoint> all) {
        all.add(new Endpoint(
                "POST",
                "/links",
                "add_link",
                "Grants a link on all nodes, and returns the site's file with its secret once",
                List.of(),
                this::add));
    }

    private CompletionStage<Reply> add(Request request) {
        Body body = request.object();
        body.only(List.of("name", "in", "out", "prefix", "tenant", "server", "ca", "replace"));
        LinkSetup.Request wanted = new LinkSetup.Request(
                body.required("name"),
                filters(body, "in"),
                filters(body, "out"),
                body.text("prefix", ""),
                body.text("tenant", ""),
                body.text("server", ""),
                body.secret("ca").orElse(""),
                body.flag("replace", false));
        String author =
                request.caller().name().isEmpty() ? "(API)" : request.caller().name();
        return changes.authorize(request.caller())
                .thenApplyAsync(authorized -> grant(author, wanted), executor)
                .thenCompose(granted -> changes.whenApplied(LinkIds.PLUGIN).thenApply(applied -> granted))
                .thenApply(granted -> Reply.json(Json.of(
                        "name",
                        wanted.name(),
                        "server",
                        granted.server(),
                        "file",
                        granted.siteFile(),
                        "warnings",
                        Json.GSON.toJsonTree(granted.warnings()))));
    }

    private static List<String> filters(Body body, String field) {
        boolean isEmpty = !body.json().has(field)
                || (body.json().get(field).isJsonArray()
                        && body.json().getAsJsonArray(field).isEmpty());
        return isEmpty ? List.of() : body.strings(field, MAX_FILTERS);
    }

    /** The service is looked up now, so that a start does not load it. */
    private LinkSetup.Granted grant(String author, LinkSetup.Request wanted) {
        ServiceReference<LinkSetup> reference = context.getServiceReference(LinkSetup.class);
        LinkSetup setup = reference == null ? null : context.getService(reference);
        if (setup == null) {
            throw new ApiException(500, "org.rmqtt.config is not running");
        }
        try {
            return setup.add(author, wanted);
        } catch (LinkSetup.NameInUseException e) {
            throw new ApiException(409, e.getMessage());
        } catch (IllegalArgumentException e) {
            throw ApiException.bad(e.getMessage());
        } catch (IOException e) {
            throw new ApiException(Failures.status(e), e.getMessage());
        } finally {
            context.ungetService(reference);
        }
    }
}
