package org.rmqtt.web.hook;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.rmqtt.api.config.ConfigValues;
import org.rmqtt.api.event.BrokerEvent;
import org.rmqtt.api.event.BrokerListener;
import org.rmqtt.api.event.EventFields;
import org.rmqtt.api.http.HttpCalls;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.operation.Alarm;
import org.rmqtt.api.operation.AlarmListener;
import org.rmqtt.api.tls.ClientTls;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns events into JSON and hands them to the targets of their rules. Events come on one thread at a time, alarms on another. */
final class EventDispatcher implements BrokerListener, AlarmListener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(EventDispatcher.class);
    private static final long DRAIN_SECONDS = 3;

    private final long nodeId;
    private final Path dataDirectory;
    private final Gson gson = new GsonBuilder().disableHtmlEscaping().create();
    private final HookFigures figures = new HookFigures();
    private final ScheduledExecutorService executor;
    private final HttpClient client;
    private volatile HookSettings settings;
    private volatile Map<Class<? extends BrokerEvent>, List<HookRule>> rules;
    private volatile Map<String, Target> targets = Map.of();

    EventDispatcher(long nodeId, Path dataDirectory, HookSettings settings) {
        this.nodeId = nodeId;
        this.dataDirectory = dataDirectory;
        AtomicInteger number = new AtomicInteger();
        ScheduledThreadPoolExecutor pool = new ScheduledThreadPoolExecutor(settings.workerThreads(), task -> {
            Thread thread = new Thread(task, "rmqtt-web-hook-" + number.incrementAndGet());
            thread.setDaemon(true);
            return thread;
        });
        // the deadlines of requests that are over do not wait for their time
        pool.setRemoveOnCancelPolicy(true);
        executor = pool;
        client = HttpCalls.client()
                .executor(executor)
                .connectTimeout(settings.httpTimeout())
                .sslContext(ClientTls.context(null, null))
                .build();
        update(settings);
    }

    /** Takes new settings; what waits for a URL that goes on being used stays. */
    synchronized void update(HookSettings newSettings) {
        boolean sameLanes = settings != null && settings.concurrencyLimit() == newSettings.concurrencyLimit();
        settings = newSettings;
        Map<String, Target> now = new LinkedHashMap<>();
        for (String url : newSettings.urls()) {
            Target known = sameLanes ? targets.get(url) : null;
            now.put(url, known == null ? target(url) : known);
        }
        Map<String, Target> before = targets;
        targets = now;
        rules = HookEvent.byType(newSettings.rules());
        before.forEach((url, target) -> {
            if (now.get(url) != target) {
                target.close();
            }
        });
    }

    private Target target(String url) {
        URI uri = HookSettings.url(url);
        Target.Surroundings surroundings = new Target.Surroundings(() -> settings, figures, executor);
        if (uri.getScheme().equalsIgnoreCase("file")) {
            return new Target(
                    url,
                    new FileSender(dataDirectory.resolve(ConfigValues.filePath(url))),
                    1,
                    FileSender.BATCH,
                    surroundings);
        }
        return new Target(
                url,
                new HttpSender(uri, client, executor, () -> settings),
                settings.concurrencyLimit(),
                0,
                surroundings);
    }

    @Override
    public void onEvent(BrokerEvent event) {
        List<HookRule> wanted = rules.get(event.getClass());
        if (wanted == null || isOfSystem(event)) {
            return;
        }
        Map<String, Object> fields = null;
        for (HookRule rule : wanted) {
            if (rule.wants(event.topic())) {
                fields = fields == null ? EventFields.of(nodeId, event) : fields;
                send(rule, event.clientId(), json(rule, event, fields));
            }
        }
    }

    @Override
    public void onAlarm(Alarm alarm) {
        boolean isOver = alarm.untilMillis() != 0;
        for (HookRule rule : settings.rules()) {
            if (rule.event() == (isOver ? HookEvent.ALARM_CLEARED : HookEvent.ALARM_RAISED)) {
                Map<String, Object> shown = new LinkedHashMap<>();
                shown.put("action", rule.action());
                shown.put("node", nodeId);
                shown.put("kind", alarm.kind());
                shown.put("subject", alarm.subject());
                shown.put("text", alarm.text());
                shown.put("help", "docs/guides/troubleshooting.md#" + alarm.kind());
                shown.put("raised_at", alarm.sinceMillis());
                shown.put("time", EventFields.time(isOver ? alarm.untilMillis() : alarm.sinceMillis()));
                send(rule, alarm.kind(), gson.toJson(shown));
            }
        }
    }

    /** What has the same key stays in order. */
    private void send(HookRule rule, String key, String json) {
        for (String url : rule.urls()) {
            Target target = targets.get(url);
            if (target != null) {
                target.add(key, json);
            }
        }
    }

    /** What the broker itself publishes is told once, when it is published. */
    private static boolean isOfSystem(BrokerEvent event) {
        return event instanceof BrokerEvent.OfMessage e
                && e.message().origin().kind() == Origin.Kind.SYSTEM
                && !(event instanceof BrokerEvent.MessagePublished);
    }

    private String json(HookRule rule, BrokerEvent event, Map<String, Object> fields) {
        Map<String, Object> shown = new LinkedHashMap<>();
        shown.put("action", rule.action());
        shown.putAll(fields);
        if (rule.event() == HookEvent.CLIENT_CONNACK && event instanceof BrokerEvent.ClientConnected connected) {
            shown.put("conn_ack", connected.client().version().isV5() ? "Success" : "Connection Accepted");
        }
        shown.put("time", EventFields.time(event));
        return gson.toJson(shown);
    }

    HookFigures figures() {
        return figures;
    }

    long waiting() {
        return targets.values().stream().mapToLong(Target::pending).sum();
    }

    /** Gives what waits a little time to leave. */
    @Override
    public void close() {
        CompletableFuture<?>[] drained =
                targets.values().stream().map(Target::drained).toArray(CompletableFuture[]::new);
        try {
            CompletableFuture.allOf(drained).get(DRAIN_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException | ExecutionException e) {
            LOG.debug("Failed to deliver all queued web-hook events", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        targets.values().forEach(Target::close);
        client.shutdownNow();
        executor.shutdownNow();
    }
}
