package org.rmqtt.acl;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.rmqtt.acl.rule.Names;
import org.rmqtt.acl.rule.Rule;
import org.rmqtt.acl.rule.Who;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.TopicRule;
import org.rmqtt.api.security.Verdict;

/** What a list of rules says. Those about other users, client ids or topics cost a request nothing. Immutable. */
final class RuleBook {
    private static final AuthDecision NO_RULE =
            new AuthDecision.Deny(ReasonCode.NOT_AUTHORIZED, "no rule of rmqtt-acl allows the connection");

    private static final AuthDecision WRONG_PASSWORD =
            new AuthDecision.Unknown(new AuthDecision.Deny(ReasonCode.NOT_AUTHORIZED, null));

    private static final AuthDecision SUPERUSER = new AuthDecision.Allow(true);

    private static final Comparator<Entry> IN_ORDER = Comparator.comparingInt(Entry::number);

    private final List<Entry> general = new ArrayList<>();
    private final Beginnings<Entry> generalByTopic = new Beginnings<>();
    private final Map<String, List<Entry>> byUser = new HashMap<>();
    private final Map<String, List<Entry>> byClientId = new HashMap<>();
    private final Set<String> usersWithPassword = new HashSet<>();
    private final List<Names> patternsWithPassword = new ArrayList<>();
    private final Verdict.Known otherwise;

    private record Entry(int number, Rule rule, Verdict.Known verdict) {
        TopicRule about(String filter, boolean literal) {
            return new TopicRule(verdict, rule.control().actions(), filter, literal, TopicRule.ANY_QOS, null);
        }

        boolean coversConnect() {
            return rule.control() == Rule.Control.CONNECT || rule.control() == Rule.Control.ALL;
        }

        AuthDecision denial() {
            return new AuthDecision.Deny(ReasonCode.NOT_AUTHORIZED, verdict.reason());
        }
    }

    /** Reads rules; an {@link IllegalArgumentException} says which one is wrong. */
    RuleBook(List<String> rules, boolean disconnect) {
        otherwise = new Verdict.Known(false, "no rule of rmqtt-acl allows it", disconnect, Verdict.UNTIL_CHANGE);
        for (int number = 1; number <= rules.size(); number++) {
            try {
                add(number, Rule.parse(rules.get(number - 1)), disconnect);
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException("rule " + number + ": " + e.getMessage(), e);
            }
        }
    }

    private void add(int number, Rule rule, boolean disconnect) {
        Who who = rule.who();
        String name = "rule " + number + " of rmqtt-acl" + (rule.name() == null ? "" : " (" + rule.name() + ")");
        Entry entry = new Entry(number, rule, new Verdict.Known(rule.allows(), name, disconnect, Verdict.UNTIL_CHANGE));
        if (who.password() != null && who.user().isExact()) {
            usersWithPassword.addAll(who.user().exact());
        } else if (who.password() != null) {
            patternsWithPassword.add(who.user());
        }
        if (who.clientId() != null && who.clientId().isExact()) {
            index(byClientId, who.clientId(), entry);
        } else if (who.user() != null && who.user().isExact()) {
            index(byUser, who.user(), entry);
        } else {
            general.add(entry);
            if (rule.topics() == null) {
                generalByTopic.add("", entry);
            } else {
                rule.topics().stream()
                        .map(Rule.Topic::beginning)
                        .distinct()
                        .forEach(beginning -> generalByTopic.add(beginning, entry));
            }
        }
    }

    private static void index(Map<String, List<Entry>> index, Names names, Entry entry) {
        for (String name : names.exact()) {
            index.computeIfAbsent(name, any -> new ArrayList<>()).add(entry);
        }
    }

    /** The rules that may be about a client, in their order. */
    private List<Entry> candidates(ClientInfo client) {
        List<Entry> ofUser = byUser.getOrDefault(client.username(), List.of());
        List<Entry> ofId = byClientId.getOrDefault(client.clientId(), List.of());
        if (ofUser.isEmpty() && ofId.isEmpty()) {
            return general;
        }
        List<Entry> all = new ArrayList<>(general);
        all.addAll(ofUser);
        all.addAll(ofId);
        all.sort(IN_ORDER);
        return all;
    }

    /** The rules that may be about a client and a topic, in their order. */
    private Collection<Entry> candidates(ClientInfo client, String topic) {
        if (generalByTopic.meetsNoPrefix(topic)
                && !byUser.containsKey(client.username())
                && !byClientId.containsKey(client.clientId())) {
            return generalByTopic.unprefixed();
        }
        SortedSet<Entry> all = new TreeSet<>(IN_ORDER);
        all.addAll(byUser.getOrDefault(client.username(), List.of()));
        all.addAll(byClientId.getOrDefault(client.clientId(), List.of()));
        generalByTopic.collect(Beginnings.of(topic), Topics.hasWildcard(topic), all);
        return all;
    }

    /** Decides about a client that no earlier authenticator knows. {@link #authorizeConnect} may still refuse it. */
    AuthDecision authenticate(ClientInfo client) {
        List<Entry> entries = candidates(client);
        String name = client.username();
        boolean hasPassword = usersWithPassword.contains(name)
                || patternsWithPassword.stream().anyMatch(users -> users.matches(name));
        if (hasPassword
                && entries.stream()
                        .map(entry -> entry.rule.who())
                        .noneMatch(who -> who.password() != null && who.matches(client, true))) {
            return WRONG_PASSWORD;
        }
        for (Entry entry : entries) {
            Rule rule = entry.rule;
            if (entry.coversConnect() && rule.who().matchesClaim(client, rule.allows())) {
                if (rule.allows()) {
                    return hasPassword ? AuthDecision.ALLOW : admitWithoutPassword(rule, client);
                }
                return name == null ? AuthDecision.UNKNOWN : entry.denial();
            }
        }
        return name == null ? AuthDecision.UNKNOWN : NO_RULE;
    }

    /** An admission inside an {@link AuthDecision.Unknown} counts only if no other authenticator runs. */
    private static AuthDecision admitWithoutPassword(Rule rule, ClientInfo client) {
        boolean isExplicit = rule.control() == Rule.Control.CONNECT;
        boolean namesUser = rule.who().user() != null;
        boolean isCertified = client.username() != null && !client.claimsName();
        if (isCertified || isExplicit && namesUser) {
            return new AuthDecision.Unknown(AuthDecision.ALLOW);
        }
        if (namesUser
                || rule.who() == Who.ALL
                || client.connection().policy().access().allowAnonymous()) {
            return AuthDecision.UNKNOWN;
        }
        AuthDecision unverified = new AuthDecision.Allow(false).withUnverifiedUsername();
        return isExplicit && client.username() == null ? unverified : new AuthDecision.Unknown(unverified);
    }

    /** Decides about an admitted client. */
    AuthDecision authorizeConnect(ClientInfo client) {
        boolean isFirstMatch = true;
        for (Entry entry : candidates(client)) {
            Rule rule = entry.rule;
            if (!entry.coversConnect() || !rule.who().matches(client, rule.allows())) {
                continue;
            }
            if (rule.allows()) {
                return isFirstMatch && rule.who().superuser() ? SUPERUSER : AuthDecision.UNKNOWN;
            }
            if (rule.deniesConnect()) {
                return entry.denial();
            }
            isFirstMatch = false;
        }
        return AuthDecision.UNKNOWN;
    }

    Verdict.Known authorize(ClientInfo client, Authorizer.Action action, String topic) {
        List<TopicRule> own = new ArrayList<>();
        Verdict.Known last = otherwise;
        for (Entry entry : candidates(client, topic)) {
            if (isAbout(entry.rule, client, action)) {
                if (entry.rule.covers(topic)) {
                    last = entry.verdict;
                    break;
                }
                addFilters(entry, client, topic, own);
            }
        }
        return own.isEmpty()
                ? last
                : TopicRule.decide(own, action, topic, QoS.AT_MOST_ONCE, false).orElse(last);
    }

    private static void addFilters(Entry entry, ClientInfo client, String topic, List<TopicRule> own) {
        for (Rule.Topic each : entry.rule.topics()) {
            if (each.mayMeet(topic)) {
                for (String filter : each.filter().filters(client, entry.rule.allows())) {
                    own.add(entry.about(filter, each.literal()));
                }
            }
        }
    }

    Authorizer.Stance stance(ClientInfo client, Authorizer.Action action) {
        boolean allowsSome = false;
        boolean deniesSome = false;
        for (Entry entry : candidates(client)) {
            Rule rule = entry.rule;
            if (isAbout(rule, client, action)) {
                allowsSome |= rule.allows();
                deniesSome |= !rule.allows();
                if (allowsSome && deniesSome) {
                    return Authorizer.Stance.DECIDES;
                }
                if (rule.topics() == null) {
                    return allowsSome ? Authorizer.Stance.ALLOWS : Authorizer.Stance.DENIES;
                }
            }
        }
        return allowsSome ? Authorizer.Stance.DECIDES : Authorizer.Stance.DENIES;
    }

    /** See {@link Authorizer#stanceOnOrdinaryFilters}; false is always safe. */
    boolean allowsOrdinaryFilters(ClientInfo client) {
        return allowsOrdinary(client, Authorizer.Action.SUBSCRIBE);
    }

    /** See {@link Authorizer#stanceOnOrdinaryTopics}; false is always safe. */
    boolean allowsOrdinaryTopics(ClientInfo client) {
        return allowsOrdinary(client, Authorizer.Action.PUBLISH);
    }

    private boolean allowsOrdinary(ClientInfo client, Authorizer.Action action) {
        for (Entry entry : candidates(client)) {
            Rule rule = entry.rule;
            if (!isAbout(rule, client, action)) {
                continue;
            }
            if (rule.topics() == null || rule.allowsHash()) {
                return rule.allows();
            }
            if (!rule.allows() && rule.topics().stream().anyMatch(Rule.Topic::mayMeetOrdinaryFilter)) {
                return false;
            }
        }
        return false;
    }

    private static boolean isAbout(Rule rule, ClientInfo client, Authorizer.Action action) {
        return rule.control().actions().contains(action) && rule.who().matches(client, rule.allows());
    }
}
