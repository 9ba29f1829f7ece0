package org.rmqtt.core.broker;

import static org.rmqtt.api.mqtt.ReasonCode.SUCCESS;

import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.mqtt.SubscriptionOptions;
import org.rmqtt.api.packet.Subscribe;
import org.rmqtt.api.plugin.Addressing;
import org.rmqtt.api.plugin.Interception;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.EnhancedAuthenticator;
import org.rmqtt.api.security.Verdict;
import org.rmqtt.api.tenant.TenantDecision;

/** One row for each method of each hook: the scenario that calls it, and what a client sees with and without a fault in that call. */
final class HookMatrix {
    private static final String DELIVERED = "SUCCESS SUCCESS 1";
    private static final String WITHHELD = "SUCCESS SUCCESS 0";
    private static final String NOT_SUBSCRIBED = "NOT_AUTHORIZED NO_MATCHING_SUBSCRIBERS 0";
    private static final String FORBIDDEN = "NOT_AUTHORIZED NOT_AUTHORIZED 0";
    private static final String LEFT = "SUCCESS [SUCCESS] retained false sessions 0";
    private static final String CONSUMED = "1 [timeout, DISCONNECTED]";
    private static final String LINKED = "SUCCESS 1 acknowledged";
    private static final String TOO_LONG = "x".repeat(70_000);
    private static final Message WILDCARD = FaultyPlugin.MESSAGE.withTopic("#");
    private static final List<Object> INVALID_DECISIONS = values(
            null,
            new AuthDecision.Deny(null, null),
            new AuthDecision.Deny(SUCCESS, null),
            new AuthDecision.Unknown(new AuthDecision.Deny(SUCCESS, null)));
    private static final List<Object> INVALID_STEPS = values(
            null,
            new EnhancedAuthenticator.Step(null, null),
            new EnhancedAuthenticator.Step(ReasonCode.GRANTED_QOS_1, null),
            new EnhancedAuthenticator.Step(SUCCESS, new byte[70_000]));
    private static final List<Object> INVALID_VERDICTS = values(null, Verdict.later(null));
    private static final List<Object> INVALID_INTERCEPTIONS =
            values(null, Interception.replace(null), Interception.refuse(null, null), Interception.later(null));

    static final List<Row> ROWS = List.of(
            harmless("Addressing.of", HookScenarios::deliver, DELIVERED)
                    .invalid(new Addressing.Address(null, "t"), new Addressing.Address("c", null)),
            refuses("Authenticator.authenticate", HookScenarios::connect)
                    .invalid((Object) null)
                    .async(stage -> stage, INVALID_DECISIONS),
            row("Authenticator.clientId", HookScenarios::connect, "SUCCESS", "CLIENT_IDENTIFIER_NOT_VALID")
                    .invalid(null, Optional.of("\0"), Optional.of(TOO_LONG)),
            refuses("Authenticator.looksAtAnonymous", HookScenarios::connect),
            row(
                    "Authenticator.acceptsPasswordWithoutUsername",
                    HookScenarios::connectWithOnlyAPassword,
                    "SUCCESS",
                    "closed"),
            harmless("Authenticator.review", HookScenarios::changeUsers, "open").invalid(INVALID_DECISIONS.toArray()),
            row("Authorizer.authorize PUBLISH", HookScenarios::deliver, DELIVERED, "SUCCESS NOT_AUTHORIZED 0")
                    .invalid(INVALID_VERDICTS.toArray())
                    .async(HookMatrix::laterVerdict, INVALID_VERDICTS),
            row("Authorizer.authorize SUBSCRIBE", HookScenarios::deliver, DELIVERED, NOT_SUBSCRIBED)
                    .invalid(INVALID_VERDICTS.toArray())
                    .async(HookMatrix::laterVerdict, INVALID_VERDICTS),
            refuses("Authorizer.authorizeConnect", HookScenarios::connect).invalid(INVALID_DECISIONS.toArray()),
            row("Authorizer.acceptsFilter", HookScenarios::deliver, DELIVERED, NOT_SUBSCRIBED),
            row("Authorizer.discardsDeniedWill", HookScenarios::connectWithDeniedWill, "SUCCESS", "NOT_AUTHORIZED"),
            harmless("Authorizer.stance", run -> run.deliver("forbidden", "forbidden"), FORBIDDEN)
                    .invalid((Object) null),
            harmless("Authorizer.stanceOnOrdinaryFilters", run -> run.deliver("forbidden", "forbidden"), FORBIDDEN)
                    .invalid((Object) null),
            harmless("Authorizer.stanceOnOrdinaryTopics", run -> run.deliver("forbidden", "forbidden"), FORBIDDEN)
                    .invalid((Object) null),
            row("Authorizer.readable", HookScenarios::deliver, DELIVERED, WITHHELD),
            row("Authorizer.readable test", HookScenarios::deliver, DELIVERED, WITHHELD),
            harmless("AutoSubscriber.subscriptions", HookScenarios::deliver, DELIVERED)
                    .invalid(
                            null,
                            Collections.singletonList(null),
                            List.of(new Subscribe.Entry(null, SubscriptionOptions.of(QoS.AT_MOST_ONCE))),
                            List.of(new Subscribe.Entry("t", null))),
            harmless("BrokerListener.onEvent", HookScenarios::deliver, DELIVERED)
                    .offLoop(),
            refuses("ClientLimiter.limits", HookScenarios::connect).invalid((Object) null),
            row("Delivery.begin", HookScenarios::consume, CONSUMED, "0 [UNSENT]"),
            row("Delivery.message", HookScenarios::consume, CONSUMED, "0 [UNSENT]")
                    .invalid(null, WILDCARD),
            row("Delivery.timeout", HookScenarios::consume, CONSUMED, "1 [DISCONNECTED]")
                    .invalid(null, Duration.ofSeconds(Long.MAX_VALUE)),
            harmless("Delivery.timedOut", HookScenarios::consume, CONSUMED),
            harmless("Delivery.returned", HookScenarios::consumeAndReturn, "1 [timeout, returned]"),
            harmless("Delivery.end", HookScenarios::consume, CONSUMED),
            row("DeliveryInterceptor.onDeliver", HookScenarios::deliver, DELIVERED, WITHHELD)
                    .invalid(null, Optional.of(WILDCARD)),
            refuses("EnhancedAuthenticator.begin", HookScenarios::connectWithExchange)
                    .invalid((Object) null),
            refuses("Exchange.next CONNECT", HookScenarios::connectWithExchange)
                    .invalid((Object) null)
                    .async(stage -> stage, INVALID_STEPS),
            refuses("Exchange.next AUTH", HookScenarios::connectWithExchange)
                    .invalid((Object) null)
                    .async(stage -> stage, INVALID_STEPS),
            row(
                            "FilterInterceptor.rewrite",
                            run -> run.deliver("old/t", "t"),
                            DELIVERED,
                            "IMPLEMENTATION_SPECIFIC_ERROR NO_MATCHING_SUBSCRIBERS 0")
                    .invalid(null, TOO_LONG),
            harmless("FilterInterceptor.restoresTopics", run -> run.deliver("old/t", "t"), DELIVERED),
            refuses("Gatekeeper.barsAttempt", HookScenarios::connect)
                    .invalid(null, Optional.of(new AuthDecision.Deny(SUCCESS, null))),
            refuses("Gatekeeper.bars", HookScenarios::connect)
                    .invalid(null, Optional.of(new AuthDecision.Deny(SUCCESS, null))),
            refuses("Gatekeeper.barsLink", HookScenarios::connectAsLink)
                    .invalid(null, Optional.of(new AuthDecision.Deny(SUCCESS, null))),
            refuses("LinkGate.checkSecret", HookScenarios::connectAsLink).invalid(INVALID_DECISIONS.toArray()),
            refuses("LinkConnection.admit", HookScenarios::connectAsLink)
                    .invalid((Object) null)
                    .async(stage -> stage, INVALID_DECISIONS),
            refuses("LinkConnection.revocation", HookScenarios::connectAsLink)
                    .invalid(null, Optional.of(new AuthDecision.Deny(SUCCESS, null))),
            row("LinkConnection.onConnected", HookScenarios::useLink, LINKED, "0 closed"),
            harmless("LinkConnection.onClosed", HookScenarios::useLink, LINKED),
            row("LinkConnection.onPublish", HookScenarios::useLink, LINKED, "SUCCESS 1 closed")
                    .invalid(INVALID_INTERCEPTIONS.toArray()),
            row("LinkConnection.onDeliver", HookScenarios::useLink, LINKED, "SUCCESS 0 closed")
                    .invalid(null, Interception.replace(WILDCARD), Interception.later(new CompletableFuture<>())),
            row("LinkConnection.onFilter", HookScenarios::useLink, LINKED, "NOT_AUTHORIZED 0 acknowledged")
                    .invalid((Object) null),
            row("LinkConnection.permits PUBLISH", HookScenarios::useLink, LINKED, "SUCCESS 1 closed"),
            refuses("LinkConnection.claim", HookScenarios::connectAsLink).invalid((Object) null),
            harmless("LinkGate.awaitsSubscriber", HookScenarios::useLink, LINKED),
            harmless("LinkGate.onUnrouted", HookScenarios::useLink, LINKED),
            harmless("LinkGate.linger", HookScenarios::fillQueueFromLink, "held")
                    .invalid((Object) null),
            refuses("LinkGate.open", HookScenarios::connectAsLink).invalid((Object) null),
            refuses("LinkGate.limits", HookScenarios::connectAsLink).invalid((Object) null),
            refuses("LinkGate.refusal", HookScenarios::connectAsLink)
                    .invalid(null, Optional.of(new AuthDecision.Deny(SUCCESS, null))),
            harmless("RouteListener.added", HookScenarios::watchRoutes, "SUCCESS [SUCCESS]"),
            harmless("RouteListener.applied", HookScenarios::watchRoutes, "SUCCESS [SUCCESS]"),
            harmless("RouteListener.removed", HookScenarios::watchRoutes, "SUCCESS [SUCCESS]"),
            harmless("RouteListener.reset", HookScenarios::watchRoutes, "SUCCESS [SUCCESS]"),
            row("MessageStore.count", HookScenarios::readGauge, "7", "0"),
            harmless("MessageStore.routed", HookScenarios::deliver, DELIVERED),
            harmless("MessageStore.received", HookScenarios::deliver, DELIVERED),
            harmless("MessageStore.subscribed", HookScenarios::deliver, DELIVERED)
                    .invalid((Object) null)
                    .async(stage -> stage, values(null, Collections.singletonList(null), List.of(WILDCARD))),
            harmless("MessageStore.unsubscribed", HookScenarios::leave, LEFT),
            harmless("MessageStore.ended", HookScenarios::leave, LEFT),
            row(
                            "PublishInterceptor.onPublish CUSTOM",
                            HookScenarios::deliver,
                            DELIVERED,
                            "SUCCESS IMPLEMENTATION_SPECIFIC_ERROR 0")
                    .invalid(INVALID_INTERCEPTIONS.toArray())
                    .async(HookMatrix::laterInterception, INVALID_INTERCEPTIONS),
            row("PublishInterceptor.onPublish ADMIN", HookScenarios::publishAsOperator, "delivered 1", "delivered 0")
                    .invalid(INVALID_INTERCEPTIONS.toArray())
                    .async(HookMatrix::laterInterception, INVALID_INTERCEPTIONS),
            harmless("PublishInterceptor.concerns", HookScenarios::deliver, DELIVERED),
            row("PublishInterceptor.topicOf", HookScenarios::publishAsOperator, "delivered 1", "delivered 0")
                    .invalid(null, "", "#", TOO_LONG),
            row("RetainStore.load", HookScenarios::load, "loaded 1", "loaded 0")
                    .invalid(null, WILDCARD)
                    .offLoop(),
            harmless("RetainStore.store", HookScenarios::leave, LEFT),
            harmless("RetainStore.remove", HookScenarios::leave, LEFT),
            harmless("SharedSubscriptionStrategy.select", run -> run.deliver("$share/g/t", "t"), DELIVERED)
                    .invalid(1, -2),
            refuses("TenantResolver.resolve", HookScenarios::connect)
                    .invalid(null, new TenantDecision.Refuse(SUCCESS, null)),
            harmless("TenantResolver.quotaOf", HookScenarios::readQuota, "Optional.empty")
                    .invalid((Object) null),
            refuses("TenantResolver.assignsTenants", HookScenarios::connectAfterResolverLeaves)
                    .offLoop());

    private HookMatrix() {}

    interface Scenario {
        Supplier<String> run(HookScenarios scenarios);
    }

    /** Makes a stage the result of a hook. */
    interface Deferral {
        Object of(CompletionStage<?> stage);
    }

    /** A call of a hook. Its site is {@code Interface.method}, and a word more if the method has several rows. */
    static final class Row {
        final String site;
        final Scenario scenario;
        final String healthy;
        final String faulty;
        List<Object> invalid = List.of();
        List<Object> invalidLater = List.of();

        @Nullable
        Deferral deferral;

        boolean isOnLoop = true;

        private Row(String site, Scenario scenario, String healthy, String faulty) {
            this.site = site;
            this.scenario = scenario;
            this.healthy = healthy;
            this.faulty = faulty;
        }

        private Row invalid(@Nullable Object... results) {
            invalid = values(results);
            return this;
        }

        private Row async(Deferral how, List<Object> invalidResults) {
            deferral = how;
            invalidLater = invalidResults;
            return this;
        }

        private Row offLoop() {
            isOnLoop = false;
            return this;
        }

        @Override
        public String toString() {
            return site;
        }
    }

    private static Row row(String site, Scenario scenario, String healthy, String faulty) {
        return new Row(site, scenario, healthy, faulty);
    }

    private static Row harmless(String site, Scenario scenario, String always) {
        return row(site, scenario, always, always);
    }

    private static Row refuses(String site, Scenario scenario) {
        return row(site, scenario, "SUCCESS", "SERVER_UNAVAILABLE");
    }

    private static List<Object> values(@Nullable Object... values) {
        return Arrays.asList(values);
    }

    @SuppressWarnings("unchecked")
    private static Verdict laterVerdict(CompletionStage<?> stage) {
        return Verdict.later((CompletionStage<Verdict>) stage);
    }

    @SuppressWarnings("unchecked")
    private static Interception laterInterception(CompletionStage<?> stage) {
        return Interception.later((CompletionStage<Interception>) stage);
    }
}
