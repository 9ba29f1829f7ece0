package org.rmqtt.core.broker;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.rmqtt.api.link.LinkGate;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.operation.AlarmSource.Condition;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.ClientLimits;
import org.rmqtt.core.log.ReplyHandler;
import org.rmqtt.core.plugin.HooksAccess;
import org.rmqtt.core.retain.RetainedMessages;
import org.rmqtt.state.Claimant;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.Command;

/** Does for scenarios what the components of this package do in a framework. */
public final class BrokerAccess {
    /** That of the links of {@link #admitLinks}. */
    public static final Duration LINGER = Duration.ofSeconds(30);

    private BrokerAccess() {}

    /** The texts of the {@link MessageAlarms} of one kind. */
    public static List<String> alarms(Broker broker, String kind) {
        return MessageAlarms.conditions(broker).stream()
                .filter(condition -> condition.kind().equals(kind))
                .map(Condition::text)
                .toList();
    }

    /** Lets any client connect with the id of a link. */
    public static void admitLinks(Broker broker) {
        broker.hooks().append(new LinkGate() {
            @Override
            public Optional<AuthDecision.Deny> refusal(ClientInfo client) {
                return Optional.empty();
            }

            @Override
            public ClientLimits limits(ClientInfo client) {
                return ClientLimits.NONE;
            }

            @Override
            public Duration linger(Origin origin) {
                return LINGER;
            }
        });
    }

    /** Registers a link plug-in whose grants are all paused. */
    public static void pauseLinks(Broker broker) {
        broker.hooks().append(new LinkGate() {
            @Override
            public Optional<AuthDecision.Deny> refusal(ClientInfo client) {
                return Optional.of(new AuthDecision.Deny(ReasonCode.SERVER_UNAVAILABLE, "the link is paused"));
            }

            @Override
            public ClientLimits limits(ClientInfo client) {
                return ClientLimits.NONE;
            }
        });
    }

    /** Whether the alarm {@code listeners} says that every CONNECT is refused. */
    public static boolean refusesAllClients(Broker broker) {
        return broker.gate().admissions().outage(broker.env().nanoTime()).isPresent();
    }

    /** The other nodes that are up and do not respond. */
    public static List<Long> silentNodes(Broker broker) {
        return broker.cluster().hub().silentNodes();
    }

    /** The sessions for which links wait. */
    public static List<String> slowSubscribers(Broker broker) {
        return List.copyOf(broker.routing().slow().clients());
    }

    /** Sets {@code mqtt.delayed_publish_max}; further messages are refused. */
    public static void setMaxDelayed(Broker broker, int messages) {
        broker.delayed().configure(messages, false);
    }

    /** What the components of {@code rmqtt-retainer} configure. */
    public static RetainedMessages retained(Broker broker) {
        return broker.retained();
    }

    /** Sets {@code mqtt.store_full.session_expiry_interval}. */
    public static void setEvictionAge(Broker broker, Duration age) {
        broker.eviction().setMinOffline(age);
    }

    /** Tells a broker that its authorizers have new rules. */
    public static void rulesChanged(Broker broker) {
        HooksAccess.rulesChanged(broker.hooks());
    }

    /** The identity that owns a session. */
    public static long owner(Broker broker, String clientId) {
        return broker.routing().client(clientId).ownership().holder();
    }

    /** Gives an offline session an owner that is not marked as verified, as the previous release did. */
    public static void setOwner(Broker broker, String clientId, long identity) {
        ClientRecord client = broker.routing().client(clientId);
        Command claim = new Command.Claim(
                client.owner(),
                clientId,
                client.connectionId() + 1,
                false,
                client.expirySeconds(),
                null,
                client.maxQueue(),
                client.timeMillis(),
                List.of(),
                new Claimant(identity, Claimant.Takeover.INHERIT),
                0,
                client.lastConnect(),
                0);
        broker.services().log().submit(claim, ReplyHandler.NONE);
    }

    /** Whether a session has a subscription that only notes something. */
    public static boolean hasNotes(Broker broker, String clientId) {
        return broker.routing().client(clientId).hasNotes();
    }

    /** Adds a plug-in's hooks. */
    public static void append(Broker broker, Object plugin) {
        broker.hooks().append(plugin);
    }
}
