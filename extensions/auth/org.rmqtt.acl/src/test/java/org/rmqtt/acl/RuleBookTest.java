package org.rmqtt.acl;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.acl.rule.Rule;
import org.rmqtt.api.connection.ConnectionInfo;
import org.rmqtt.api.connection.ConnectionPolicy;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.Grant;
import org.rmqtt.api.security.Network;
import org.rmqtt.api.security.TopicRule;
import org.rmqtt.api.security.Verdict;
import org.rmqtt.api.security.support.Grants;

class RuleBookTest {
    private static ClientInfo client(String id, String user, String address) {
        InetSocketAddress remote = new InetSocketAddress(Network.parse(address).address(), 1);
        return new ClientInfo(
                id,
                user,
                MqttVersion.V5,
                false,
                new ConnectionInfo("tcp.test", remote, remote, null, ConnectionPolicy.DEFAULT));
    }

    private static RuleBook book(String... rules) {
        return new RuleBook(List.of(rules), true);
    }

    @ParameterizedTest
    @CsvSource({
        "ada,10.0.0.1,a/#,true",
        "ada,10.0.0.1,+/+,true",
        "ada,10.0.0.1,#,false",
        "ada,10.0.0.1,+/#,false",
        "ada,10.0.0.1,$SYS/+/1,false",
        "dashboard,10.0.0.1,$SYS/#,false",
        "ada,127.0.0.1,#,true",
        "ada,::1,$SYS/#,true"
    })
    void byDefaultOnlyLocalClientsReadEverything(String user, String address, String filter, boolean allowed) {
        RuleBook book = new RuleBook(Acl.DEFAULT_RULES, true);
        ClientInfo client = client("c", user, address);
        assertThat(book.authorize(client, Authorizer.Action.SUBSCRIBE, filter).allowed())
                .isEqualTo(allowed);
        assertThat(book.allowsOrdinaryFilters(client)).isTrue();
        assertThat(book.allowsOrdinaryTopics(client)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "a,a/x,true",
        "a,b/x,false",
        "+,b/x,false",
        "+,+/x,false",
        "b/x,b/x/y,false",
        "$SYS,$SYS/x,false",
        "%u,ada/x,false",
        "%u,%u/x,true"
    })
    void aClientIdIsOneLevelAndNothingElse(String id, String filter, boolean allowed) {
        assertThat(book("['ALLOW', 'all', 'PubSub', ['%c/#']]")
                        .authorize(client(id, "ada", "::2"), Authorizer.Action.SUBSCRIBE, filter)
                        .allowed())
                .isEqualTo(allowed);
    }

    @Test
    void theOrderHoldsWhoeverARuleIsAbout() {
        RuleBook book = book(
                "['deny', {clientid = 'c'}, 'publish', ['a/1']]",
                "['allow', {user = 'ada'}, 'publish', ['a/+']]",
                "['deny', 'all', 'publish', ['a/#']]",
                "['allow', {clientid = 'c', protocol = 4}]");
        assertThat(Stream.of("a/1", "a/2", "a", "b")
                        .map(topic -> book.authorize(client("c", "ada", "::2"), Authorizer.Action.PUBLISH, topic)
                                .reason()))
                .containsExactly(
                        "rule 1 of rmqtt-acl",
                        "rule 2 of rmqtt-acl",
                        "rule 3 of rmqtt-acl",
                        "no rule of rmqtt-acl allows it");
    }

    /** Looked at once for each topic that fits, it would take 400 million places. */
    @Test
    void aRuleWithVeryManyTopicsIsLookedAtOnce() {
        String topics =
                IntStream.range(0, 20_000).mapToObj(i -> "'a/" + i + "'").collect(Collectors.joining(","));
        assertThat(book("['deny', 'all', 'pubsub', [" + topics + "]]", "['allow', 'all']")
                        .authorize(client("c", "ada", "::2"), Authorizer.Action.SUBSCRIBE, "a/+/b")
                        .allowed())
                .isTrue();
    }

    private static String filter(Random random, String... levels) {
        String some = random.ints(1 + random.nextInt(3), 0, levels.length)
                .mapToObj(level -> levels[level])
                .collect(Collectors.joining("/"));
        return some.isEmpty() ? "#" : random.nextInt(3) == 0 ? some + "/#" : some;
    }

    /** Checks every topic of every rule, without an index or a shortcut. */
    private static boolean allows(List<Rule> rules, ClientInfo client, String wanted) {
        List<TopicRule> all = new ArrayList<>();
        for (Rule rule : rules) {
            Verdict.Known verdict = new Verdict.Known(rule.allows(), null, false, 0);
            for (Rule.Topic topic : rule.topics()) {
                for (String filter : topic.filter().filters(client, rule.allows())) {
                    all.add(new TopicRule(
                            verdict, rule.control().actions(), filter, topic.literal(), TopicRule.ANY_QOS, null));
                }
            }
        }
        return TopicRule.decide(all, Authorizer.Action.SUBSCRIBE, wanted, QoS.AT_MOST_ONCE, false)
                .map(Verdict.Known::allowed)
                .orElse(false);
    }

    /** Those about one client id are all looked at, whatever the topic. */
    @Test
    void rulesThatAreFoundByTopicSayWhatAllOfThemSay() {
        Random random = new Random(7);
        for (int round = 0; round < 1000; round++) {
            List<String> rules = new ArrayList<>();
            for (int i = 0; i < 8; i++) {
                String[] levels = {"a", "ab", "b", "", "+", "$s", "%c", "a%c"};
                rules.add("['%s', WHO, 'pubsub', ['%s', {eq = '%s'}]]"
                        .formatted(
                                random.nextBoolean() ? "allow" : "deny",
                                filter(random, levels),
                                filter(random, levels)));
            }
            String id = random.nextBoolean() ? "b" : "b/a";
            RuleBook found = book(
                    rules.stream().map(rule -> rule.replace("WHO", "'all'")).toArray(String[]::new));
            RuleBook all = book(rules.stream()
                    .map(rule -> rule.replace("WHO", "{clientid = '" + id + "'}"))
                    .toArray(String[]::new));
            List<Rule> parsed = rules.stream()
                    .map(rule -> Rule.parse(rule.replace("WHO", "'all'")))
                    .toList();
            ClientInfo client = client(id, "ada", "::2");
            for (int i = 0; i < 100; i++) {
                String wanted = filter(random, "a", "ab", "b", "", "+", "$s");
                if (found.allowsOrdinaryFilters(client) && !wanted.matches("[$+#].*")) {
                    assertThat(allows(parsed, client, wanted))
                            .as("%s by %s", wanted, rules)
                            .isTrue();
                }
                assertThat(found.authorize(client, Authorizer.Action.SUBSCRIBE, wanted))
                        .as(() -> wanted + " of " + id + " by " + rules)
                        .isEqualTo(all.authorize(client, Authorizer.Action.SUBSCRIBE, wanted))
                        .returns(allows(parsed, client, wanted), Verdict.Known::allowed);
            }
        }
    }

    private static ClientInfo withClaims(Map<String, Object> claims) {
        return client("c", "ada", "::2")
                .with(new AuthDecision.Allow(
                        false, new Grant(Grants.attributes(claims), Grant.NEVER, List.of(), Grants.lists(claims))));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "attr.realm_access.roles = 'admin'|true",
                "attr = {'realm_access.roles' = ['x', 'user']}|true",
                "attr.realm_access.roles = 'adm'|false",
                "attr.scope = 'mqtt:write'|true",
                "attr.scope = 'mqtt'|false",
                "attr.level = 3, attr.verified = true|true",
                "attr.level = 3, attr.verified = false|false",
                "attr.absent = ''|false"
            })
    void rulesMatchClaimsAsProvidersIssueThem(String who, boolean isAllowed) {
        ClientInfo client = withClaims(Map.of(
                "realm_access",
                Map.of("roles", List.of("user", "admin")),
                "scope",
                "openid mqtt:write",
                "level",
                3L,
                "verified",
                true));

        assertThat(book("['allow', {" + who + "}]")
                        .authorize(client, Authorizer.Action.PUBLISH, "t")
                        .allowed())
                .isEqualTo(isAllowed);
    }

    @ParameterizedTest
    @CsvSource({"site/a/a,true", "site/b/b,true", "site/a/b,false", "site/c/c,false", "site/+/+,false"})
    void aListInATopicStandsForEachOfItsValues(String filter, boolean isAllowed) {
        ClientInfo client = withClaims(Map.of("sites", List.of("a", "b", "+")));

        assertThat(book("['allow', 'all', 'pubsub', ['site/${attr.sites}/${attr.sites}']]")
                        .authorize(client, Authorizer.Action.SUBSCRIBE, filter)
                        .allowed())
                .isEqualTo(isAllowed);
    }

    @Test
    void aVeryLongListDoesNotEscapeADeny() {
        ClientInfo client =
                withClaims(Map.of("barred", IntStream.range(0, 5000).boxed().toList()));
        RuleBook book = book("['deny', 'all', 'pubsub', ['site/${attr.barred}']]", "['allow', 'all']");

        assertThat(book.authorize(client, Authorizer.Action.PUBLISH, "site/4999")
                        .allowed())
                .isFalse();
        assertThat(book.authorize(client, Authorizer.Action.PUBLISH, "other").allowed())
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"'a/b'", "'#'", "'+/b'", "'/#'", "'%c/#'", "'${clientid}'", "{eq = 'a/#'}"})
    void ordinaryFiltersAreCheckedIfARuleMayDenyOne(String topic) {
        RuleBook book = book("['deny', 'all', 'subscribe', ['$SYS/#', " + topic + "]]", "['allow', 'all']");
        assertThat(book.allowsOrdinaryFilters(client("c", "ada", "::2"))).isFalse();
        assertThat(book.allowsOrdinaryTopics(client("c", "ada", "::2"))).isTrue();
        RuleBook forPublishers = book("['deny', 'all', 'publish', ['$SYS/#', " + topic + "]]", "['allow', 'all']");
        assertThat(forPublishers.allowsOrdinaryTopics(client("c", "ada", "::2")))
                .isFalse();
    }
}
