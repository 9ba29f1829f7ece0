package org.rmqtt.topic;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.condition.Condition;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.KeySchema;
import org.rmqtt.api.config.MoreKeys;
import org.rmqtt.api.config.SettingsCheck;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.config.Takes;
import org.rmqtt.api.packet.Subscribe;
import org.rmqtt.api.plugin.AutoSubscriber;
import org.rmqtt.api.plugin.PluginFigures;
import org.rmqtt.api.plugin.Readiness;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.topic.rule.AutoFilter;

/** The plug-in that subscribes clients when they connect. */
@Component(
        name = "org.rmqtt.auto.subscription",
        service = {AutoSubscriber.class, Readiness.class, PluginFigures.class},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class AutoSubscription extends TopicPlugin implements AutoSubscriber {
    private static final String NAME = "rmqtt-auto-subscription";

    /** The keys of its file. */
    @MoreKeys(
            checks = Check.class,
            prefix = "subscribes.#.",
            keys = {
                @MoreKeys.Key(name = "topic_filter"),
                @MoreKeys.Key(name = "qos", type = int.class, takes = @Takes(from = "0", to = "2")),
                @MoreKeys.Key(name = "no_local", type = boolean.class, absent = "false"),
                @MoreKeys.Key(name = "retain_as_published", type = boolean.class, absent = "false"),
                @MoreKeys.Key(
                        name = "retain_handling",
                        type = int.class,
                        absent = "0",
                        takes = @Takes(from = "0", to = "2"))
            })
    @interface Config {}

    static final class Check implements SettingsCheck {
        @Override
        public List<Finding> check(Table settings) {
            AutoFilter.all(settings);
            return List.of();
        }
    }

    private volatile List<AutoFilter> filters = List.of();

    /** Begins with the list of the file. */
    @Activate
    public AutoSubscription(
            Map<String, Object> properties, @Reference(target = STARTED + NAME + ")") Condition started) {
        super(NAME);
        modified(properties);
    }

    @Modified
    void modified(Map<String, Object> properties) {
        configure(settings -> filters =
                AutoFilter.all(KeySchema.of(Config.class).read(properties).usable()));
    }

    @Override
    public List<Subscribe.Entry> subscriptions(ClientInfo client) {
        List<Subscribe.Entry> entries = new ArrayList<>();
        for (AutoFilter filter : filters) {
            Subscribe.Entry entry = filter.of(client);
            if (entry == null) {
                skip(
                        "Skipped auto-subscription of client {} to {}: the value of a placeholder is"
                                + " missing, or is not exactly one topic level",
                        client.clientId(),
                        filter.text());
            } else {
                entries.add(entry);
            }
        }
        return entries;
    }
}
