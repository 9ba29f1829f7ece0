package org.rmqtt.acl;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.config.KeySchema;
import org.rmqtt.api.config.Table;

class RuleCheckTest {
    private static Table settings(String... rules) {
        return KeySchema.of(AclConfig.class).read(Map.of("rules", rules)).settings();
    }

    @Test
    void theLiteralPrefixOfAnAccessListIsRejectedInARule() {
        assertThat(new RuleCheck().check(settings("['deny', 'all', 'pubsub', ['eq a/b']]")))
                .singleElement()
                .satisfies(finding -> assertThat(finding.text()).contains("{ eq = "));
    }

    @Test
    void aRollbackIsARiskForTheRulesThatDenyConnect() {
        Table rules = settings(
                "['deny', {user = 'a'}, 'connect']",
                "['deny', {user = 'b'}, 'pubsub']",
                "['deny', {user = 'c'}]",
                "['deny', 'all']");

        assertThat(new RuleCheck().checkRollback(rules, Path.of("data")))
                .singleElement()
                .asString()
                .contains("(rule 1, 3 of");
        assertThat(new RuleCheck().checkRollback(settings("['deny', 'all']"), Path.of("data")))
                .isEmpty();
    }
}
