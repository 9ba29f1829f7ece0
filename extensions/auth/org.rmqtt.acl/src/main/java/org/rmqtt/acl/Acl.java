package org.rmqtt.acl;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.metatype.annotations.Designate;
import org.rmqtt.api.config.MoreKeys;
import org.rmqtt.api.config.Settings;
import org.rmqtt.api.host.Host;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.operation.AlarmSource;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.Authenticator;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.Verdict;
import org.rmqtt.api.security.support.SecurityServices;

/** {@code rmqtt-acl}. */
@Component(
        name = Acl.PID,
        service = AlarmSource.class,
        immediate = true,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
@Designate(ocd = AclConfig.class)
public final class Acl implements Authenticator, Authorizer, AlarmSource {
    static final String PID = "org.rmqtt.acl";

    /** The rules that apply if no file has any. */
    static final List<String> DEFAULT_RULES =
            List.of(AclConfig.class.getAnnotation(MoreKeys.class).ruleLists()[0].builtIn());

    /** The previous release would report a marker beside these, its built-in rules, as a loss of the rules. */
    private static final List<String> PREVIOUS_DEFAULT_RULES = List.of(
            "[\"allow\", { user = \"dashboard\" }, \"subscribe\", [\"$SYS/#\"]]",
            "[\"allow\", { ipaddr = \"127.0.0.1\" }, \"pubsub\", [\"$SYS/#\", \"#\"]]",
            "[\"deny\", \"all\", \"subscribe\", [\"$SYS/#\", { eq = \"#\" }]]",
            "[\"allow\", \"all\"]");

    private final SecurityServices services;

    private final RulesMarker marker;

    /** Null until there have been rules that can be read. */
    private volatile RuleBook rules;

    /** Reads the rules and offers them. */
    @Activate
    public Acl(BundleContext context, Map<String, Object> properties) {
        services = new SecurityServices(context, "rmqtt-acl", this);
        marker = new RulesMarker(Host.dataDirectory(context));
        modified(properties);
    }

    @Modified
    void modified(Map<String, Object> properties) {
        services.configure(() -> {
            AclConfig config = new Settings(PID).as(AclConfig.class, properties);
            List<String> texts = properties.containsKey("rules") ? List.of(config.rules()) : DEFAULT_RULES;
            rules = new RuleBook(texts, config.disconnect__if__pub__rejected());
            // the configuration passes the built-in rules if its files have none
            marker.configure(!texts.equals(DEFAULT_RULES) && !texts.equals(PREVIOUS_DEFAULT_RULES));
            return config.priority();
        });
    }

    @Deactivate
    void deactivate() {
        services.close();
    }

    @Override
    public List<Condition> conditions() {
        return marker.conditions();
    }

    @Override
    public boolean looksAtAnonymous() {
        return true;
    }

    @Override
    public CompletionStage<AuthDecision> authenticate(ClientInfo client, byte[] password) {
        return CompletableFuture.completedFuture(rules == null ? AuthDecision.UNAVAILABLE : rules.authenticate(client));
    }

    @Override
    public AuthDecision review(ClientInfo client, boolean letIn) {
        return rules == null ? Authenticator.super.review(client, letIn) : rules.authenticate(client);
    }

    @Override
    public AuthDecision authorizeConnect(ClientInfo client) {
        return rules == null ? AuthDecision.UNAVAILABLE : rules.authorizeConnect(client);
    }

    @Override
    public Verdict authorize(ClientInfo client, Action action, String topic, QoS qos, boolean retain) {
        return rules == null
                ? new Verdict.Unavailable("the ACL rules failed to load", true)
                : rules.authorize(client, action, topic);
    }

    @Override
    public Stance stance(ClientInfo client, Action action) {
        return rules == null ? Stance.DECIDES : rules.stance(client, action);
    }

    @Override
    public Stance stanceOnOrdinaryTopics(ClientInfo client) {
        return rules != null && rules.allowsOrdinaryTopics(client) ? Stance.ALLOWS : Stance.DECIDES;
    }

    @Override
    public Stance stanceOnOrdinaryFilters(ClientInfo client) {
        return rules != null && rules.allowsOrdinaryFilters(client) ? Stance.ALLOWS : Stance.DECIDES;
    }
}
