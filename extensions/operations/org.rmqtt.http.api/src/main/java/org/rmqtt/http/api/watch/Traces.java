package org.rmqtt.http.api.watch;

import com.google.gson.JsonObject;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.event.BrokerEvent;
import org.rmqtt.api.event.BrokerListener;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.Body;
import org.rmqtt.http.api.http.Endpoint;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.Reply;
import org.rmqtt.http.api.http.Request;
import org.rmqtt.http.api.node.NodeAnswers;
import org.rmqtt.http.api.node.NodeQueries;

/** Traces that run on all nodes for as long as somebody fetches them. Without one the broker makes no events for them. Thread-safe. */
public final class Traces implements AutoCloseable {
    private static final int MOST = 8;
    /** Browsers let a tab in the background ask once a minute. */
    private static final long LEASE_NANOS = TimeUnit.SECONDS.toNanos(90);

    /** What a trace does with its events. */
    interface Sink {
        void add(BrokerEvent event);

        /** {@code events}, {@code topics}, and how many were {@code missed} since the beginning. */
        JsonObject fetch();
    }

    private record Running(Sink sink, ServiceRegistration<?> listener, long droppedBefore, AtomicLong fetched) {}

    private final BundleContext context;
    private final NodeQueries queries;
    private final BrokerRuntime runtime;
    private final Map<String, Running> running = new ConcurrentHashMap<>();

    public Traces(BundleContext context, NodeQueries queries, BrokerRuntime runtime) {
        this.context = context;
        this.queries = queries;
        this.runtime = runtime;
    }

    public void addTo(List<Endpoint> all) {
        queries.offerAtOnce("trace.start", this::start);
        queries.offerAtOnce("trace.fetch", this::fetch);
        queries.offerAtOnce("trace.stop", with -> {
            stop(with.get("trace").getAsString());
            return Json.of();
        });
        all.add(new Endpoint(
                "POST",
                "/traces",
                "start_trace",
                "Starts tracing a client, IP address or topic filter on all nodes; with count, counts messages by topic",
                List.of(),
                this::startAll));
        all.add(new Endpoint(
                "GET",
                "/traces/{trace}",
                "fetch_trace",
                "Returns the events since the previous call, or the counts since the trace started",
                List.of(),
                this::fetchAll));
        all.add(new Endpoint(
                "DELETE", "/traces/{trace}", "stop_trace", "Stops a trace", List.of(), request -> queries.gather(
                                "trace.stop", Json.of("trace", request.path("trace")))
                        .thenApply(NodeAnswers::reply)));
    }

    private CompletionStage<Reply> startAll(Request request) {
        request.object().only(List.of("clientid", "ipaddr", "topic", "count"));
        JsonObject with = request.body().deepCopy();
        with.addProperty("trace", UUID.randomUUID().toString());
        // here first, so that what is wrong with it is the answer
        start(with);
        return queries.gather("trace.start", with).thenApply(nodes -> nodes.reply("trace", with.get("trace")));
    }

    private CompletionStage<Reply> fetchAll(Request request) {
        find(request.path("trace"));
        return queries.gather("trace.fetch", Json.of("trace", request.path("trace")))
                .thenApply(nodes -> nodes.reply(
                        "events",
                        nodes.rows("events").sorted(NodeAnswers.by("ts")).toList(),
                        "topics",
                        TopicTraffic.sum(nodes.rows("topics")),
                        "missed",
                        nodes.sum("missed")));
    }

    private synchronized JsonObject start(JsonObject with) {
        Body body = new Body("", with);
        if (!running.containsKey(body.required("trace"))) {
            if (running.size() >= MOST) {
                throw new ApiException(409, MOST + " traces are already running: stop one first");
            }
            TraceFilter filter = TraceFilter.of(body);
            Sink sink = body.flag("count", false) ? new TopicTraffic() : new TraceEvents(queries.self());
            BrokerListener listener = event -> {
                if (filter.test(event)) {
                    sink.add(event);
                }
            };
            long before = droppedEvents();
            running.put(
                    body.required("trace"),
                    new Running(
                            sink,
                            context.registerService(
                                    BrokerListener.class,
                                    listener,
                                    new Hashtable<>(Map.of(BrokerListener.TYPES, BrokerListener.ALL))),
                            before,
                            new AtomicLong(System.nanoTime())));
        }
        return Json.of();
    }

    /** Of all listeners, so it may be too many for one. */
    private long droppedEvents() {
        return runtime.counters().getOrDefault("events.dropped", 0L);
    }

    private Running find(String id) {
        Running trace = running.get(id);
        if (trace == null) {
            throw ApiException.missing("this trace is not running on node " + queries.self() + ": start a new one");
        }
        return trace;
    }

    private JsonObject fetch(JsonObject with) {
        Running trace = find(with.get("trace").getAsString());
        trace.fetched.set(System.nanoTime());
        JsonObject json = trace.sink.fetch();
        json.addProperty("missed", json.get("missed").getAsLong() + droppedEvents() - trace.droppedBefore);
        return json;
    }

    private void stop(String id) {
        Running trace = running.remove(id);
        if (trace != null) {
            trace.listener.unregister();
        }
    }

    /** Ends those that nobody fetches. */
    public void sweep() {
        running.forEach((id, trace) -> {
            if (System.nanoTime() - trace.fetched.get() > LEASE_NANOS) {
                stop(id);
            }
        });
    }

    @Override
    public void close() {
        running.keySet().forEach(this::stop);
    }
}
