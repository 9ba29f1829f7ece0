package org.rmqtt.core.plugin;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.api.packet.Subscribe;
import org.rmqtt.api.plugin.Addressing;
import org.rmqtt.api.plugin.Interception;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.EnhancedAuthenticator;
import org.rmqtt.api.security.Verdict;
import org.rmqtt.api.tenant.TenantDecision;
import org.rmqtt.core.topic.DirectTopics;

/** Validates what hooks return. Each method returns its argument or throws, and runs inside a call of {@link Guarded}. */
public final class HookResults {
    /** Of a string or binary data in MQTT. */
    private static final int MAX_BYTES = 65_535;

    private HookResults() {}

    private static void require(boolean isValid, String problem) {
        if (!isValid) {
            throw new IllegalArgumentException("invalid result: " + problem);
        }
    }

    /** The result of a publish interceptor. The caller rejects an invalid topic, which the publisher may have caused. */
    public static Interception interception(Interception result) {
        require(result != null, "null");
        switch (result) {
            case Interception.Proceed _ -> {}
            case Interception.Replace replacement ->
                require(replacement.message() != null, "a replacement without a message");
            case Interception.Refuse refusal -> require(refusal.reason() != null, "a refusal without a reason code");
            case Interception.Later later -> require(later.stage() != null, "no stage");
        }
        return result;
    }

    /** The result of an authorizer. */
    public static Verdict verdict(Verdict result) {
        if (result instanceof Verdict.Later later) {
            require(later.stage() != null, "no stage");
        }
        return result;
    }

    /** The result of an authenticator or gatekeeper. */
    public static <D extends AuthDecision> D decision(D result) {
        AuthDecision effective = result instanceof AuthDecision.Unknown unknown ? unknown.otherwise() : result;
        if (effective instanceof AuthDecision.Deny deny) {
            requireError(deny.reason());
        }
        return result;
    }

    static TenantDecision tenant(TenantDecision result) {
        if (result instanceof TenantDecision.Refuse refusal) {
            requireError(refusal.reason());
        }
        return result;
    }

    private static void requireError(ReasonCode reason) {
        require(reason != null && reason.isError(), "a refusal needs a reason code of 0x80 or above");
    }

    /** A step of enhanced authentication. Only Success admits a client. */
    public static EnhancedAuthenticator.Step step(EnhancedAuthenticator.Step result) {
        if (result.outcome() != ReasonCode.SUCCESS && result.outcome() != ReasonCode.CONTINUE_AUTHENTICATION) {
            requireError(result.outcome());
        }
        require(result.data() == null || result.data().length <= MAX_BYTES, "the Authentication Data is too long");
        return result;
    }

    /** A client id that an authenticator assigns. */
    public static String clientId(String result) {
        require(result.indexOf(0) < 0 && fits(result), "the client id is not a valid MQTT string");
        return result;
    }

    private static boolean fits(String text) {
        return text.length() <= MAX_BYTES / 3 || text.getBytes(StandardCharsets.UTF_8).length <= MAX_BYTES;
    }

    /** A topic that an interceptor supplies. The broker's internal topics contain a wildcard, so none of them passes. */
    static String topic(String before, String after) {
        require(
                after != null && (after.equals(before) || (Topics.isValidName(after) && fits(after))),
                "the topic name is invalid");
        return after;
    }

    /** A filter that an interceptor supplies. The caller rejects a malformed one, which the subscriber may have caused. */
    static String filter(String result) {
        require(result != null && fits(result), "the topic filter is null or too long");
        return result;
    }

    /** Null stands for an ordinary topic. */
    static Addressing.Address address(Addressing.Address result) {
        if (result != null) {
            require(result.clientId() != null && result.topic() != null, "an address without a client id or topic");
        }
        return result;
    }

    /** A copy, because a plug-in's list is its code too. */
    public static List<Subscribe.Entry> subscriptions(List<Subscribe.Entry> result) {
        List<Subscribe.Entry> copy = List.copyOf(result);
        for (Subscribe.Entry entry : copy) {
            filter(entry.filter());
            require(entry.options() != null && entry.options().qos() != null, "a subscription without a QoS");
        }
        return copy;
    }

    /** A message that a store returns. */
    public static Message stored(Message result) {
        require(result != null, "null");
        require(Topics.isValidName(result.topic()) || DirectTopics.is(result.topic()), "the topic name is invalid");
        return result;
    }

    /** A copy of the messages that a store returns. */
    public static List<Message> allStored(List<Message> result) {
        return result.stream().map(HookResults::stored).toList();
    }
}
