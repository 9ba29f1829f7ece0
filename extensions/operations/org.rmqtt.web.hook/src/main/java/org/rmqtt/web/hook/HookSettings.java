package org.rmqtt.web.hook;

import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.rmqtt.api.config.ConfigValues;
import org.rmqtt.api.config.DeclaredKey;
import org.rmqtt.api.config.Settings;
import org.rmqtt.api.config.ValueType;
import org.rmqtt.api.http.HttpCalls;
import org.rmqtt.api.mqtt.Topics;

/**
 * The checked settings.
 *
 * @param rules what is told to whom
 * @param queueCapacity how many events may wait for one URL, and as many for the plug-in
 * @param concurrencyLimit how many requests to one URL may be under way
 * @param workerThreads how many threads work on answers and files
 * @param batchSize how many events one request may carry; 1: a request carries one object and no array
 * @param httpTimeout how long a request may take
 * @param retryMaxElapsed for how long a request is tried again
 * @param retryMultiplier by how much the pause grows with each try
 * @param hmacSecret the key of the signature, or an empty string for none
 * @param limits those of the durable queues
 */
record HookSettings(
        List<HookRule> rules,
        int queueCapacity,
        int concurrencyLimit,
        int workerThreads,
        int batchSize,
        Duration httpTimeout,
        Duration retryMaxElapsed,
        double retryMultiplier,
        String hmacSecret,
        DurableLimits limits) {
    /**
     * The defaults of {@code queue_capacity} and {@code retry_max_elapsed_time} would lose acknowledged messages, so they apply to those
     * only if they are set.
     */
    record DurableLimits(int maxMessages, boolean limitsRetries) {
        static final DurableLimits NONE = new DurableLimits(Integer.MAX_VALUE, false);
    }

    private static final Settings CHECK = new Settings("org.rmqtt.web.hook");
    private static final DeclaredKey LIST = new DeclaredKey("", new ValueType.Texts(), null, "");
    private static final Pattern RULE = Pattern.compile("rule\\.([a-z_]+)\\.(\\d+)\\.(action|urls|topics)");

    /**
     * Checks the properties of the configuration.
     *
     * @throws IllegalArgumentException if a value cannot be; the message names PID, key, value and what is allowed
     */
    static HookSettings of(Map<String, ?> properties) {
        WebHook.Config config = CHECK.as(WebHook.Config.class, properties);
        List<String> urls = List.of(config.urls());
        urls.forEach(url -> CHECK.read("urls", url, () -> url(url)));
        return new HookSettings(
                rules(urls, properties),
                config.queue__capacity(),
                config.concurrency__limit(),
                config.worker__threads(),
                config.batch__size(),
                ConfigValues.parseDuration(config.http__timeout()),
                ConfigValues.parseDuration(config.retry__max__elapsed__time()),
                config.retry__multiplier(),
                config.hmac__secret(),
                new DurableLimits(
                        properties.containsKey("queue_capacity") ? config.queue__capacity() : Integer.MAX_VALUE,
                        properties.containsKey("retry_max_elapsed_time")));
    }

    /** All URLs that a rule names. */
    Set<String> urls() {
        Set<String> urls = new LinkedHashSet<>();
        rules.forEach(rule -> urls.addAll(rule.urls()));
        return urls;
    }

    static URI url(String text) {
        new ValueType.Url(List.of("http", "https", "file"), true).convert(List.of(text));
        return text.matches("(?is)file:.*") ? URI.create(text) : HttpCalls.url(text);
    }

    private static String filter(String text) {
        if (!Topics.isValidFilter(text)) {
            throw new IllegalArgumentException("not a valid topic filter");
        }
        return text;
    }

    // ---- rules: rule.<event>.<number>.action, .urls and .topics

    private static List<HookRule> rules(List<String> defaultUrls, Map<String, ?> properties) {
        Map<String, Map<Integer, Map<String, Object>>> written = new TreeMap<>();
        properties.forEach((key, value) -> {
            Matcher matcher = RULE.matcher(key);
            if (matcher.matches()) {
                written.computeIfAbsent(matcher.group(1), event -> new TreeMap<>())
                        .computeIfAbsent(Integer.valueOf(matcher.group(2)), number -> new TreeMap<>())
                        .put(matcher.group(3), value);
            }
        });
        List<HookRule> rules = new ArrayList<>();
        written.forEach((name, numbered) -> {
            HookEvent event = HookEvent.of(name);
            if (event == null) {
                throw new IllegalArgumentException("rule." + name + ": unknown event");
            }
            numbered.forEach((number, parts) -> rules.add(rule(event, number, parts, defaultUrls)));
        });
        return rules;
    }

    private static HookRule rule(HookEvent event, int number, Map<String, Object> parts, List<String> defaultUrls) {
        String path = "rule." + event.key() + "." + number;
        List<String> urls = texts(parts.get("urls"));
        urls.forEach(url -> CHECK.read(path + ".urls", url, () -> url(url)));
        List<String> topics = texts(parts.get("topics"));
        topics.forEach(topic -> CHECK.read(path + ".topics", topic, () -> filter(topic)));
        Object action = parts.getOrDefault("action", event.key());
        return new HookRule(event, action.toString(), urls.isEmpty() ? defaultUrls : urls, topics);
    }

    private static List<String> texts(Object value) {
        if (LIST.written(value) instanceof String[] texts) {
            return List.of(texts);
        }
        return value == null || value.toString().isEmpty() ? List.of() : List.of(value.toString());
    }
}
