package org.rmqtt.web.hook;

import java.nio.file.Path;
import java.util.Dictionary;
import java.util.Hashtable;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.AttributeType;
import org.osgi.service.metatype.annotations.Designate;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.rmqtt.api.bridge.BridgeControl;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.config.KeyCatalog;
import org.rmqtt.api.config.MoreKeys;
import org.rmqtt.api.config.Takes;
import org.rmqtt.api.event.BrokerListener;
import org.rmqtt.api.host.Host;
import org.rmqtt.api.operation.AlarmListener;
import org.rmqtt.api.plugin.PluginFigures;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** RMQTT's plug-in {@code rmqtt-web-hook}: tells HTTP servers and files what happens. */
@Component(name = "org.rmqtt.web.hook", service = PluginFigures.class, immediate = true)
@Designate(ocd = WebHook.Config.class)
public final class WebHook implements PluginFigures {
    static final String NAME = "rmqtt-web-hook";

    private static final Logger LOG = LoggerFactory.getLogger(WebHook.class);

    /** How the keys of a rule begin: with a {@link HookEvent} and a number. */
    private static final String EVENT = "rule\\.(session_(created|terminated|subscribed|unsubscribed)"
            + "|client_(connect|connack|connected|disconnected|subscribe|unsubscribe)"
            + "|message_(publish|delivered|acked|dropped)|offline_message|alarm_(raised|cleared))";

    private static final String RULE = EVENT + "\\.\\d{1,4}\\.";

    /** RMQTT's keys of {@code rmqtt-web-hook.toml}; rules are further properties, {@code rule.<event>.<number>.<part>}. */
    @ObjectClassDefinition(
            name = "RMQTT web-hook",
            description = "Sends broker events to HTTP servers and files. All changes except the thread count take "
                    + "effect immediately. Rules are the properties rule.<event>.<number>.action, .urls and "
                    + ".topics.")
    @MoreKeys(
            checks = HookCheck.class,
            families = {
                @MoreKeys.Key(name = RULE + "action"),
                // a list without tables is a key of its own
                @MoreKeys.Key(name = EVENT, type = String[].class),
                @MoreKeys.Key(name = RULE + "topics", type = String[].class),
                @MoreKeys.Key(
                        name = RULE + "urls",
                        type = String[].class,
                        takes = @Takes(schemes = {"http", "https", "file"}))
            },
            aliases = @MoreKeys.Alias(name = "http_urls", of = "urls"))
    public @interface Config {
        /** Who is told. */
        @AttributeDefinition(
                name = "URLs",
                description = "Default destinations for rules that have no `urls` of their own: `http://`, `https://` "
                        + "or `file:///path`.")
        @Takes(schemes = {"http", "https", "file"})
        String[] urls() default {};

        /** How many threads. */
        @AttributeDefinition(
                name = "Threads",
                description = "Number of threads that handle HTTP responses and write files.")
        @Takes(from = "1", to = "64", change = "start")
        int worker__threads() default 3;

        /** How many may wait. */
        @AttributeDefinition(
                name = "Queue capacity",
                description =
                        "Maximum number of queued events, for each URL and for the plug-in's input queue. Further"
                                + " events are dropped and counted. It limits the durable queues of `message_publish` only if it is set.")
        @Takes(from = "1", to = "10000000")
        int queue__capacity() default 300_000;

        /** How many requests at a time. */
        @AttributeDefinition(
                name = "Concurrency limit",
                description = "Maximum number of requests in flight to each URL. The events of one client are sent in "
                        + "order. Changing this key discards the events that are queued in memory for a URL.")
        @Takes(from = "1", to = "4096")
        int concurrency__limit() default 128;

        /** How many events in a request. */
        @AttributeDefinition(
                name = "Batch size",
                description = "Maximum number of events in one request. With 1, the body is a JSON object, as in RMQTT."
                        + " Otherwise it is an array of objects.")
        @Takes(from = "1", to = "10000")
        int batch__size() default 1;

        /** How long a request may take. */
        @AttributeDefinition(name = "Request timeout", description = "Timeout for one HTTP request.")
        @Takes(value = Takes.Form.DURATION, from = "1ms", to = "1d")
        String http__timeout() default "8s";

        /** For how long. */
        @AttributeDefinition(
                name = "Maximum retry time",
                description = "How long a failed request is retried. After that, its events are discarded and counted."
                        + " It applies to `message_publish` with QoS 1 or 2 only if it is set.")
        @Takes(value = Takes.Form.DURATION, from = "1ms", to = "1d")
        String retry__max__elapsed__time() default "60s";

        /** How much longer. */
        @AttributeDefinition(
                name = "Retry backoff factor",
                description = "Factor by which the retry delay grows. The first delay is 500 ms.")
        @Takes(from = "1", to = "100")
        double retry__multiplier() default 2.5;

        /** The key of the signature. */
        @AttributeDefinition(
                name = "HMAC secret",
                description = "Key for signing requests. If set, each request has the header `X-RMQTT-Signature: "
                        + "sha256=<HMAC-SHA256 of the body>`. It is not written back to the file.",
                type = AttributeType.PASSWORD)
        @Takes
        String hmac__secret() default "";
    }

    private final EventDispatcher hooks;
    private final ServiceRegistration<BrokerListener> registration;
    private final ServiceRegistration<AlarmListener> alarms;

    /** Tells what happens from now on. */
    @Activate
    public WebHook(BundleContext context, @Reference BrokerRuntime runtime, Map<String, Object> properties) {
        HookSettings settings = HookSettings.of(properties);
        Path data = Host.dataDirectory(context);
        hooks = new EventDispatcher(
                runtime.nodeId(),
                data,
                settings,
                new MessageQueues(
                        runtime, control -> context.registerService(BridgeControl.class, control, null)::unregister));
        registration = context.registerService(BrokerListener.class, hooks, wanted(settings));
        alarms = context.registerService(AlarmListener.class, hooks, null);
        say(settings);
    }

    @Modified
    void modified(Map<String, Object> properties) {
        try {
            HookSettings settings = HookSettings.of(properties);
            CompletionStage<Void> applied = hooks.update(settings);
            registration.setProperties(wanted(settings));
            applied.thenRun(() -> say(settings));
        } catch (IllegalArgumentException e) {
            LOG.error("Configuration rejected, the previous settings remain in effect: {}", e.getMessage());
        }
    }

    private static Dictionary<String, ?> wanted(HookSettings settings) {
        Dictionary<String, Object> properties = new Hashtable<>();
        properties.put(
                BrokerListener.TYPES,
                settings.rules().stream()
                        .flatMap(rule -> rule.event().typeNames().stream())
                        .distinct()
                        .toArray(String[]::new));
        properties.put(BrokerListener.QUEUE_MAX_EVENTS, settings.queueCapacity());
        return properties;
    }

    private static void say(HookSettings settings) {
        LOG.info(
                "Web-hook configured: {} rules, sending to {}",
                settings.rules().size(),
                settings.urls().stream().map(KeyCatalog::withoutUrlSecrets).toList());
    }

    @Deactivate
    void deactivate() {
        registration.unregister();
        alarms.unregister();
        hooks.close();
        LOG.info("Web-hook stopped: {}", hooks.figures().counters());
    }

    @Override
    public String plugin() {
        return NAME;
    }

    @Override
    public Map<String, Long> counters() {
        return hooks.figures().counters();
    }

    @Override
    public Map<String, Long> gauges() {
        return Map.of("webhook.waiting", hooks.waiting());
    }
}
