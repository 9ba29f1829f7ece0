package org.rmqtt.api.security;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.Topics;

/**
 * One entry of a list in which the first hit decides. A subscription is allowed only if nothing that it would bring is denied, so
 * that no message has to be looked at on its way out.
 *
 * @param verdict what it says
 * @param actions what it is about
 * @param filter a valid topic filter; null for every topic, those with {@code $} too. In a rule that denies, {@code +} may also stand for
 *     a part of a level, as in {@code dev-+/#}
 * @param literal whether the filter itself is meant, and not what it matches
 * @param qos the QoS that it is about
 * @param retain the RETAIN flag of the messages that it is about; null for both
 */
public record TopicRule(
        Verdict.Known verdict,
        Set<Authorizer.Action> actions,
        String filter,
        boolean literal,
        Set<QoS> qos,
        Boolean retain) {
    /** Each QoS. */
    public static final Set<QoS> ANY_QOS = Set.of(QoS.values());

    /** The sets are copied. */
    public TopicRule {
        actions = Set.copyOf(actions);
        qos = Set.copyOf(qos);
    }

    /** What a list says to a request as {@link Authorizer#authorize} has it; nothing if no rule decides. */
    public static Optional<Verdict.Known> decide(
            List<TopicRule> rules, Authorizer.Action action, String topic, QoS qos, boolean retain) {
        boolean isName = !Topics.hasWildcard(topic);
        List<String> allowed = new ArrayList<>();
        for (TopicRule each : rules) {
            TopicRule rule = each.isAbout(action, qos, retain) ? each.narrowedTo(topic) : null;
            if (rule != null) {
                if (rule.filter == null || (isName ? rule.hitsName(topic) : rule.hitsFilter(topic, allowed))) {
                    return Optional.of(rule.verdict);
                }
                if (!isName && rule.verdict.allowed() && !(rule.literal && Topics.hasWildcard(rule.filter))) {
                    allowed.add(rule.filter);
                }
            }
        }
        return Optional.empty();
    }

    private boolean isAbout(Authorizer.Action action, QoS asked, boolean retained) {
        return actions.contains(action)
                && qos.contains(asked)
                && (retain == null || action == Authorizer.Action.SUBSCRIBE || retain == retained);
    }

    /** This rule with a name in place of each partial wildcard; null if the request has a level that does not fit one. */
    private TopicRule narrowedTo(String topic) {
        if (verdict.allowed() || filter == null || Topics.isValidFilter(filter)) {
            return this;
        }
        String[] levels = filter.split("/", -1);
        String[] requested = topic.split("/", -1);
        for (int i = 0; i < levels.length; i++) {
            String level = levels[i];
            if (level.length() > 1 && level.contains("+")) {
                String prefix = level.substring(0, level.indexOf('+'));
                String suffix = level.substring(level.lastIndexOf('+') + 1);
                if (i >= requested.length || Topics.hasWildcard(requested[i])) {
                    // no earlier rule can have allowed this level by name
                    levels[i] = prefix + '\0' + suffix;
                } else if (requested[i].startsWith(prefix)
                        && requested[i].substring(prefix.length()).endsWith(suffix)) {
                    levels[i] = requested[i];
                } else {
                    return null;
                }
            }
        }
        return new TopicRule(verdict, actions, String.join("/", levels), literal, qos, retain);
    }

    private boolean hitsName(String topic) {
        return literal ? filter.equals(topic) : Topics.matches(filter, topic);
    }

    /** A rule that denies is hit by any of its topics that no rule before it has allowed. */
    private boolean hitsFilter(String wanted, List<String> allowedBefore) {
        if (verdict.allowed()) {
            return literal ? filter.equals(wanted) : Topics.covers(filter, wanted);
        }
        return (!literal || Topics.covers(wanted, filter))
                && Topics.common(filter, wanted)
                        .filter(denied -> allowedBefore.stream().noneMatch(wide -> Topics.covers(wide, denied)))
                        .isPresent();
    }
}
