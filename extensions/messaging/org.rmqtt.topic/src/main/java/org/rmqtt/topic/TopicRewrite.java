package org.rmqtt.topic;

import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.condition.Condition;
import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.Designate;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.KeySchema;
import org.rmqtt.api.config.MoreKeys;
import org.rmqtt.api.config.SettingsCheck;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.config.Takes;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.api.plugin.FilterInterceptor;
import org.rmqtt.api.plugin.Interception;
import org.rmqtt.api.plugin.PluginFigures;
import org.rmqtt.api.plugin.PublishInterceptor;
import org.rmqtt.api.plugin.Readiness;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.topic.rule.RewriteRule;
import org.rmqtt.topic.rule.RewriteRules;

/** The plug-in that rewrites the topics of messages and the filters of subscriptions. */
@Component(
        name = "org.rmqtt.topic.rewrite",
        service = {Readiness.class, PluginFigures.class},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
@Designate(ocd = TopicRewrite.Config.class)
public final class TopicRewrite extends TopicPlugin implements PublishInterceptor, FilterInterceptor {
    private static final String NAME = "rmqtt-topic-rewrite";

    /** The keys beside {@code rules}. */
    @ObjectClassDefinition(
            name = "RMQTT topic rewrite",
            description = "Rewrites topics by the rules in the plug-in's file. Changes need no restart.")
    @MoreKeys(
            checks = Check.class,
            prefix = "rules.#.",
            keys = {
                @MoreKeys.Key(name = "action"),
                @MoreKeys.Key(name = "source_topic_filter"),
                @MoreKeys.Key(name = "dest_topic"),
                @MoreKeys.Key(name = "regex", absent = "")
            })
    public @interface Config {
        /** Its place among interceptors. */
        @AttributeDefinition(
                name = "Priority",
                description = "The priority of this plug-in among interceptors. Interceptors with a higher priority"
                        + " are called first.")
        @Takes(from = "0")
        int priority() default Integer.MAX_VALUE;

        /** Which topics subscribers see. */
        @AttributeDefinition(
                name = "Restore topics",
                description = "If true, subscribers receive messages under the topics that they subscribed to. If"
                        + " false, they receive the rewritten topics, as in RMQTT. A change applies to new"
                        + " subscriptions.")
        boolean restore__topics() default true;
    }

    static final class Check implements SettingsCheck {
        @Override
        public List<Finding> check(Table settings) {
            new RewriteRules(settings.tables("rules"));
            return List.of();
        }
    }

    private final ServiceRegistration<?> registration;
    private volatile RewriteRules rules = new RewriteRules(List.of());
    private volatile boolean restores;

    /** Begins with the rules of the file. */
    @Activate
    public TopicRewrite(
            BundleContext context,
            Map<String, Object> properties,
            @Reference(target = STARTED + NAME + ")") Condition started) {
        super(NAME);
        registration = context.registerService(
                new String[] {PublishInterceptor.class.getName(), FilterInterceptor.class.getName()}, this, null);
        modified(properties);
    }

    @Modified
    void modified(Map<String, Object> properties) {
        configure(settings -> {
            Config config = settings.as(Config.class, properties);
            rules = new RewriteRules(
                    KeySchema.of(Config.class).read(properties).usable().tables("rules"));
            restores = config.restore__topics();
            // also with the same priority: the core forgets which topics are of no concern
            registration.setProperties(new Hashtable<>(Map.of(Constants.SERVICE_RANKING, config.priority())));
        });
    }

    @Deactivate
    void deactivate() {
        registration.unregister();
    }

    @Override
    public boolean concerns(String topic) {
        return rules.forTopic(topic) != null;
    }

    @Override
    public Interception onPublish(ClientInfo client, Message message) {
        Origin.Kind kind = message.origin().kind();
        if (kind == Origin.Kind.LASTWILL || kind == Origin.Kind.ADMIN) {
            // these have been through topicOf
            return Interception.PROCEED;
        }
        String topic = topicOf(client, message.topic());
        return topic.equals(message.topic()) ? Interception.PROCEED : Interception.replace(message.withTopic(topic));
    }

    @Override
    public String topicOf(ClientInfo client, String topic) {
        return apply(rules.forTopic(topic), client, topic, Topics::isValidName);
    }

    @Override
    public String rewrite(ClientInfo client, String text) {
        String filter = TopicFilter.parse(text).map(TopicFilter::filter).orElse(text);
        return text.substring(0, text.length() - filter.length())
                + apply(rules.forFilter(filter), client, filter, Topics::isValidFilter);
    }

    @Override
    public boolean restoresTopics() {
        return restores;
    }

    private String apply(RewriteRule rule, ClientInfo client, String topic, Predicate<String> isValid) {
        if (rule == null) {
            return topic;
        }
        String rewritten = rule.apply(client, topic);
        if (rewritten != null && isValid.test(rewritten)) {
            return rewritten;
        }
        skip(
                "Topic {} was not rewritten: the rule for {} refers to a missing capture group,"
                        + " has a placeholder whose value is not exactly one topic level, or produces an invalid topic",
                topic,
                rule.source());
        return topic;
    }
}
