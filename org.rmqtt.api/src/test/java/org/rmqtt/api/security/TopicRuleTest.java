package org.rmqtt.api.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.Topics;

/** Filters against filters, compared with what they match of all short topics. */
class TopicRuleTest {
    private static final List<String> TOPICS =
            paths(4, "a", "b", "", "$s").stream().filter(Topics::isValidName).toList();
    private static final List<String> FILTERS = paths(3, "a", "", "$s", "+", "#").stream()
            .filter(Topics::isValidFilter)
            .toList();

    private static List<String> paths(int depth, String... levels) {
        List<String> all = new ArrayList<>(List.of(levels));
        if (depth > 1) {
            paths(depth - 1, levels).forEach(rest -> Stream.of(levels).forEach(level -> all.add(level + "/" + rest)));
        }
        return all;
    }

    private static Set<String> matched(String filter) {
        return TOPICS.stream().filter(topic -> Topics.matches(filter, topic)).collect(Collectors.toSet());
    }

    @Test
    void coveringAndWhatIsCommonAreThoseOfTheSets() {
        for (String one : FILTERS) {
            for (String other : FILTERS) {
                Set<String> both = matched(other);
                assertThat(Topics.covers(one, other))
                        .as("%s covers %s", one, other)
                        .isEqualTo(!both.retainAll(matched(one)));
                assertThat(Topics.common(one, other).map(TopicRuleTest::matched))
                        .as("%s and %s", one, other)
                        .isEqualTo(Optional.of(both).filter(set -> !set.isEmpty()));
            }
        }
    }

    private static boolean allows(List<TopicRule> rules, String filter) {
        return TopicRule.decide(rules, Authorizer.Action.SUBSCRIBE, filter, QoS.AT_MOST_ONCE, false)
                .map(Verdict.Known::allowed)
                .orElse(true);
    }

    @Test
    void noSubscriptionBringsATopicThatIsDenied() {
        Random random = new Random(1);
        int allowed = 0;
        for (int round = 0; round < 300; round++) {
            List<TopicRule> rules = Stream.generate(() -> new TopicRule(
                            new Verdict.Known(random.nextBoolean()),
                            Set.of(Authorizer.Action.SUBSCRIBE),
                            FILTERS.get(random.nextInt(FILTERS.size())),
                            false,
                            TopicRule.ANY_QOS,
                            null))
                    .limit(6)
                    .toList();
            for (String filter : FILTERS) {
                if (allows(rules, filter)) {
                    allowed++;
                    assertThat(matched(filter)).as("%s with %s", filter, rules).allMatch(topic -> allows(rules, topic));
                }
            }
        }
        assertThat(allowed).isGreaterThan(150 * FILTERS.size());
    }
}
