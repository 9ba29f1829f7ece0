package org.rmqtt.api.security.support;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.api.security.Authorizer.Action;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.TopicRule;
import org.rmqtt.api.security.Verdict;
import org.rmqtt.api.tenant.Tenant;

/** Turns the {@code acl} of a token, a service or a database into the rules of one client. Each instance parses one list. */
final class AccessListParser {
    private static final String LITERAL = "eq ";
    private static final List<String> ENTRY_MEMBERS = List.of("permission", "action", "topic", "qos", "retain");
    private static final Set<Action> BOTH = Set.of(Action.values());

    /** List attributes multiply the entries, and the rules stay in memory for the whole connection. */
    private static final int MAX_RULES = 16_384;

    private final ClientInfo client;
    private final boolean hasAttributes;
    private final boolean disconnect;
    private final List<TopicRule> rules = new ArrayList<>();

    AccessListParser(ClientInfo client, boolean hasAttributes, boolean disconnect) {
        this.client = client;
        this.hasAttributes = hasAttributes;
        this.disconnect = disconnect;
    }

    /** The rules; an {@link IllegalArgumentException} says which entry is invalid, and why. */
    List<TopicRule> parse(@Nullable Object acl) {
        boolean endsInDeny = switch (acl) {
            case null -> false;
            case List<?> entries -> addEntries(entries);
            case Map<?, ?> lists -> {
                addTopicLists(lists);
                yield true;
            }
            default -> throw new IllegalArgumentException("acl is neither a list nor an object");
        };
        if (endsInDeny) {
            Verdict.Known denied = verdict(false, "no entry of the client's acl allows it");
            rules.add(new TopicRule(denied, BOTH, null, false, TopicRule.ANY_QOS, null));
        }
        return rules;
    }

    /** RMQTT's form. Returns whether it has an allow entry, even one that matches no topic for this client. */
    private boolean addEntries(List<?> entries) {
        boolean hasAllow = false;
        for (int i = 0; i < entries.size(); i++) {
            String name = "entry " + (i + 1) + " of the client's acl";
            try {
                hasAllow |= addEntry(entries.get(i), name);
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(name + ": " + e.getMessage(), e);
            }
        }
        return hasAllow;
    }

    private boolean addEntry(@Nullable Object json, String name) {
        if (!(json instanceof Map<?, ?> entry) || !(entry.get("topic") instanceof String topic)) {
            throw new IllegalArgumentException("topic is required");
        }
        requireOnly(entry, ENTRY_MEMBERS, "it");
        boolean allows = switch (String.valueOf(entry.get("permission"))) {
            case "allow" -> true;
            case "deny" -> false;
            default -> throw new IllegalArgumentException("permission must be allow or deny");
        };
        Set<Action> actions = switch (String.valueOf(entry.get("action"))) {
            case "publish" -> Set.of(Action.PUBLISH);
            case "subscribe" -> Set.of(Action.SUBSCRIBE);
            case "all" -> BOTH;
            default -> throw new IllegalArgumentException("action must be publish, subscribe or all");
        };
        add(verdict(allows, name), actions, topic, qos(entry.get("qos")), retain(entry.get("retain"), allows));
        return allows;
    }

    /** EMQX's form, which lists the allowed topics by action. */
    private void addTopicLists(Map<?, ?> lists) {
        requireOnly(lists, List.of("pub", "sub", "all"), "acl");
        addTopics(lists.get("pub"), "pub", Set.of(Action.PUBLISH));
        addTopics(lists.get("sub"), "sub", Set.of(Action.SUBSCRIBE));
        addTopics(lists.get("all"), "all", BOTH);
    }

    private void addTopics(@Nullable Object json, String member, Set<Action> actions) {
        if (json == null) {
            return;
        }
        String name = "the list " + member + " of the client's acl";
        if (!(json instanceof List<?> topics) || !topics.stream().allMatch(String.class::isInstance)) {
            throw new IllegalArgumentException(name + " is not a list of topics");
        }
        try {
            topics.forEach(topic -> add(verdict(true, name), actions, (String) topic, TopicRule.ANY_QOS, null));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(name + ": " + e.getMessage(), e);
        }
    }

    /** An unknown member may be a condition, such as EMQX's {@code ipaddr}. Ignoring it would widen the entry. */
    private static void requireOnly(Map<?, ?> object, List<String> known, String what) {
        for (Object member : object.keySet()) {
            String name = String.valueOf(member);
            if (!known.contains(name)) {
                throw new IllegalArgumentException(what + " has an unknown member"
                        + (name.matches("\\w{1,32}") ? " " + name : "") + "; expected only "
                        + String.join(", ", known));
            }
        }
    }

    private void add(Verdict.Known verdict, Set<Action> actions, String topic, Set<QoS> qos, @Nullable Boolean retain) {
        boolean isEq = topic.startsWith(LITERAL);
        String written = isEq ? topic.substring(LITERAL.length()) : topic;
        if (!Topics.isValidFilter(written)) {
            throw new IllegalArgumentException("topic is not a valid topic filter");
        }
        Template template = Template.parse(written, Template.Place.TOPIC);
        // the tenant is resolved after authentication
        if ((!hasAttributes && template.uses(Placeholder.ATTRIBUTE)) || written.contains(Tenant.ATTRIBUTE + "}")) {
            throw new IllegalArgumentException("topic has the placeholder of an attribute that is not known yet");
        }
        boolean literal = isEq && Topics.hasWildcard(written);
        for (String filter : template.filters(client, verdict.allowed())) {
            rules.add(new TopicRule(verdict, actions, filter, literal, qos, retain));
        }
        if (rules.size() > MAX_RULES) {
            throw new IllegalArgumentException("the list expands to more than " + MAX_RULES + " topics");
        }
    }

    private Verdict.Known verdict(boolean allows, String reason) {
        return new Verdict.Known(allows, reason, disconnect, Verdict.UNTIL_CHANGE);
    }

    private static Set<QoS> qos(@Nullable Object json) {
        if (json == null) {
            return TopicRule.ANY_QOS;
        }
        Set<QoS> all = new HashSet<>();
        for (Object each : json instanceof List<?> list ? list : List.of(json)) {
            if (!(each instanceof Number number) || !Set.of(0.0, 1.0, 2.0).contains(number.doubleValue())) {
                throw new IllegalArgumentException("qos must be 0, 1, 2 or a list of these");
            }
            all.add(QoS.of(number.intValue()));
        }
        return all;
    }

    /** A client that may publish with RETAIN may also publish without it. */
    private static @Nullable Boolean retain(@Nullable Object json, boolean allows) {
        if (json != null && !(json instanceof Boolean)) {
            throw new IllegalArgumentException("retain must be true or false");
        }
        return (allows && Boolean.TRUE.equals(json)) ? null : (Boolean) json;
    }
}
