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
import java.util.function.LongSupplier;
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

    /** The dashboard starts a live trace without being asked, and starts it again after it has expired. */
    private static final long LIVE_LEASE_NANOS = TimeUnit.SECONDS.toNanos(15);

    /** What a trace does with its events. */
    interface Sink {
        void add(BrokerEvent event);

        /** {@code events}, {@code topics}, and how many were {@code missed} since the beginning. */
        JsonObject fetch();
    }

    private record Running(
            JsonObject definition,
            Sink sink,
            ServiceRegistration<?> listener,
            long droppedBefore,
            AtomicLong fetched) {}

    private final BundleContext context;
    private final NodeQueries queries;
    private final BrokerRuntime runtime;
    private final LongSupplier clock;
    private final Map<String, Running> running = new ConcurrentHashMap<>();

    public Traces(BundleContext context, NodeQueries queries, BrokerRuntime runtime, LongSupplier clock) {
        this.context = context;
        this.queries = queries;
        this.runtime = runtime;
        this.clock = clock;
    }

    public void addTo(List<Endpoint> all) {
        queries.offerAtOnce("trace.start", this::start);
        queries.offerAtOnce("trace.fetch", this::fetch);
        queries.offerAtOnce("trace.live", this::start);
        queries.offerAtOnce("trace.live.fetch", definition -> {
            // a node that has started later joins the trace
            start(definition);
            return fetch(definition);
        });
        queries.offerAtOnce("trace.stop", with -> {
            stop(with.get("trace").getAsString());
            return Json.of();
        });
        all.add(new Endpoint(
                "POST",
                "/traces",
                "start_trace",
                "Starts tracing a client, IP address or topic filter on all nodes; with count, counts messages by topic; with live, reports the last message of each topic",
                List.of(),
                this::startAll));
        all.add(new Endpoint(
                "GET",
                "/traces/{trace}",
                "fetch_trace",
                "Returns the events or live topics since the previous call, or the counts since the trace started",
                List.of(),
                this::fetchAll));
        all.add(new Endpoint(
                "DELETE",
                "/traces/{trace}",
                "stop_trace",
                "Stops a trace",
                List.of(),
                request -> queries.gather("trace.stop", Json.of("trace", request.path("trace")))
                        .thenApply(NodeAnswers::reply)));
    }

    private CompletionStage<Reply> startAll(Request request) {
        request.object().only(List.of("clientid", "ipaddr", "topic", "count", "live"));
        JsonObject with = request.body().deepCopy();
        with.addProperty("trace", UUID.randomUUID().toString());
        // here first, so that what is wrong with it is the answer
        start(with);
        return queries.gather(isLive(with) ? "trace.live" : "trace.start", with)
                .thenApply(nodes -> nodes.reply("trace", with.get("trace")));
    }

    private static boolean isLive(JsonObject definition) {
        return new Body("", definition).flag("live", false);
    }

    private CompletionStage<Reply> fetchAll(Request request) {
        JsonObject definition = find(request.path("trace")).definition;
        if (isLive(definition)) {
            return queries.gather("trace.live.fetch", definition)
                    .thenApply(nodes -> nodes.reply(
                            "events",
                            List.of(),
                            "topics",
                            List.of(),
                            "live",
                            LiveTopics.merge(nodes.rows("live")),
                            "missed",
                            nodes.sum("missed")));
        }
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
            Sink sink = newSink(body);
            BrokerListener listener = event -> {
                if (filter.test(event)) {
                    sink.add(event);
                }
            };
            String types = isLive(with) ? "MessagePublished" : BrokerListener.ALL;
            long before = droppedEvents();
            running.put(
                    body.required("trace"),
                    new Running(
                            with,
                            sink,
                            context.registerService(
                                    BrokerListener.class,
                                    listener,
                                    new Hashtable<>(Map.of(BrokerListener.TYPES, types))),
                            before,
                            new AtomicLong(clock.getAsLong())));
        }
        return Json.of();
    }

    private Sink newSink(Body body) {
        boolean counts = body.flag("count", false);
        if (!body.flag("live", false)) {
            return counts ? new TopicTraffic() : new TraceEvents(queries.self());
        } else if (counts) {
            throw ApiException.bad("fields count and live exclude each other");
        }
        return new LiveTopics();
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
        trace.fetched.set(clock.getAsLong());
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
            long lease = isLive(trace.definition) ? LIVE_LEASE_NANOS : LEASE_NANOS;
            if (clock.getAsLong() - trace.fetched.get() > lease) {
                stop(id);
            }
        });
    }

    @Override
    public void close() {
        running.keySet().forEach(this::stop);
    }
}
