package org.rmqtt.web.hook;

import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.rmqtt.api.config.ConfigValues;
import org.rmqtt.api.event.BrokerEvent;
import org.rmqtt.api.event.BrokerListener;
import org.rmqtt.api.feed.Feed;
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
    private static final long TICK_MILLIS = 250;
    private static final Pattern OWN_SESSION = Pattern.compile("\\$rmqtt/[a-z]+/\\d+/" + QueueSpec.PREFIX);

    private final long nodeId;
    private final Path dataDirectory;
    private final MessageQueues queues;
    private final HookFigures figures = new HookFigures();
    private final ScheduledExecutorService executor;
    private final HttpClient client;
    private volatile HookSettings settings;
    private volatile Map<Class<? extends BrokerEvent>, List<HookRule>> rules;
    private volatile Map<String, Target> targets = Map.of();

    EventDispatcher(long nodeId, Path dataDirectory, HookSettings settings, MessageQueues queues) {
        this.queues = queues;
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
        var unused = executor.scheduleWithFixedDelay(queues::tick, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Takes new settings; what waits for a URL that goes on being used stays. Completes when the rules are in effect. */
    synchronized CompletionStage<Void> update(HookSettings newSettings) {
        boolean sameLanes = settings != null && settings.concurrencyLimit() == newSettings.concurrencyLimit();
        settings = newSettings;
        Map<String, Target> now = new LinkedHashMap<>();
        for (String url : newSettings.urls()) {
            Target known = sameLanes ? targets.get(url) : null;
            now.put(url, known == null ? target(url) : known);
        }
        Map<String, Target> before = targets;
        targets = now;
        CompletionStage<Void> applied = queues.update(QueueSpec.of(newSettings, now), executor);
        rules = HookEvent.byType(newSettings.rules());
        before.forEach((url, target) -> {
            if (now.get(url) != target) {
                target.close();
            }
        });
        return applied;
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
        if (wanted == null || isOfSystem(event) || isOwn(event)) {
            return;
        }

        for (HookRule rule : wanted) {
            if (rule.wants(event.topic())) {
                List<String> urls = new ArrayList<>(rule.urls());
                if (event instanceof BrokerEvent.MessagePublished published) {
                    urls.removeIf(url -> queues.accept(rule, url, published));
                }
                if (!urls.isEmpty()) {
                    send(urls, event.clientId(), EventJson.of(nodeId, rule, event));
                }
            }
        }
    }

    @Override
    public void onAlarm(Alarm alarm) {
        boolean isOver = alarm.untilMillis() != 0;
        for (HookRule rule : settings.rules()) {
            if (rule.event() == (isOver ? HookEvent.ALARM_CLEARED : HookEvent.ALARM_RAISED)) {
                send(rule.urls(), alarm.kind(), EventJson.of(nodeId, rule, alarm));
            }
        }
    }

    /** What has the same key stays in order. */
    private void send(List<String> urls, String key, String json) {
        for (String url : urls) {
            Target target = targets.get(url);
            if (target != null) {
                target.add(key, json);
            }
        }
    }

    /** The queues of the rules are no clients, and a dead letter is no publication. */
    private static boolean isOwn(BrokerEvent event) {
        return Feed.APPENDED.equals(event.topic())
                || (event.clientId() != null
                        && OWN_SESSION.matcher(event.clientId()).lookingAt());
    }

    /** What the broker itself publishes is told once, when it is published. */
    private static boolean isOfSystem(BrokerEvent event) {
        return event instanceof BrokerEvent.OfMessage e
                && e.message().origin().kind() == Origin.Kind.SYSTEM
                && !(event instanceof BrokerEvent.MessagePublished);
    }

    HookFigures figures() {
        return figures;
    }

    long waiting() {
        return targets.values().stream().mapToLong(Target::pending).sum() + queues.size();
    }

    /** Gives what waits a little time to leave. */
    @Override
    public void close() {
        queues.pause();
        CompletableFuture<?>[] drained =
                targets.values().stream().map(Target::drained).toArray(CompletableFuture[]::new);
        try {
            CompletableFuture.allOf(drained).get(DRAIN_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException | ExecutionException e) {
            LOG.debug("Failed to deliver all queued web-hook events", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        queues.close();
        targets.values().forEach(Target::close);
        client.shutdownNow();
        executor.shutdownNow();
    }
}
