package org.rmqtt.queue;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.metatype.annotations.Designate;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.plugin.FilterInterceptor;
import org.rmqtt.api.plugin.PluginFigures;
import org.rmqtt.api.plugin.Readiness;
import org.rmqtt.api.queue.QueueControl;
import org.rmqtt.api.time.BrokerTime;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@code rmqtt-queue}. Its interceptor has the lowest ranking, so that it sees filters after they are rewritten. */
@Component(
        name = "org.rmqtt.queue",
        immediate = true,
        service = {Readiness.class, PluginFigures.class})
@Designate(ocd = QueueConfig.class)
public final class QueuePlugin implements Readiness, PluginFigures {
    private static final Logger LOG = LoggerFactory.getLogger(QueuePlugin.class);

    private final Queues queues;
    private final ServiceRegistration<?> registration;

    /** Opens the queues. */
    @Activate
    public QueuePlugin(@Reference BrokerRuntime runtime, BundleContext context, Map<String, Object> properties) {
        queues = new Queues(
                runtime, BrokerTime::millis, ThreadLocalRandom.current().nextLong());
        modified(properties);
        registration = context.registerService(
                new String[] {QueueControl.class.getName(), FilterInterceptor.class.getName()},
                queues,
                FrameworkUtil.asDictionary(Map.of(Constants.SERVICE_RANKING, Integer.MIN_VALUE)));
    }

    @Modified
    void modified(Map<String, Object> properties) {
        try {
            queues.configure(properties);
            LOG.info(
                    "Applied the settings of {}: {} queues",
                    QueueControl.PLUGIN,
                    queues.queues().stream()
                            .filter(QueueControl.View::isConfigured)
                            .count());
        } catch (IllegalArgumentException e) {
            LOG.error(
                    "Invalid settings for {}; the previous settings remain in effect: {}",
                    QueueControl.PLUGIN,
                    e.getMessage());
        }
    }

    @Deactivate
    void deactivate() {
        registration.unregister();
        queues.close();
    }

    @Override
    public String plugin() {
        return QueueControl.PLUGIN;
    }

    @Override
    public Map<String, Long> counters() {
        return totals(QueueControl.View::counters);
    }

    @Override
    public Map<String, Long> gauges() {
        return totals(QueueControl.View::gauges);
    }

    private Map<String, Long> totals(Function<QueueControl.View, Map<String, Long>> metrics) {
        Map<String, Long> totals = new TreeMap<>();
        for (QueueControl.View queue : queues.queues()) {
            metrics.apply(queue).forEach((name, value) -> totals.merge("queues." + name, value, Long::sum));
        }
        return totals;
    }

    /** The queues are open, and the broker subscribes them before the listeners open. */
    @Override
    public CompletionStage<Void> ready() {
        return CompletableFuture.completedFuture(null);
    }
}
