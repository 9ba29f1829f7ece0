package org.rmqtt.acl;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.rmqtt.acl.rule.Rule;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.SettingsCheck;
import org.rmqtt.api.config.Table;

/** Finds rules that cannot be parsed, or that the previous release would not enforce. */
final class RuleCheck implements SettingsCheck {
    @Override
    public List<Finding> check(Table settings) {
        List<String> rules = settings.texts("rules");
        List<Finding> findings = new ArrayList<>();
        for (int i = 0; i < rules.size(); i++) {
            try {
                Rule.parse(rules.get(i));
            } catch (IllegalArgumentException e) {
                findings.add(Finding.invalid("rules." + i, "rule " + (i + 1) + ": " + e.getMessage()));
            }
        }
        return findings;
    }

    @Override
    public List<String> checkRollback(Table settings, Path dataDir) {
        List<String> rules = settings.texts("rules");
        List<String> numbers = IntStream.range(0, rules.size())
                .filter(index -> Rule.parse(rules.get(index)).deniesConnect())
                .mapToObj(index -> Integer.toString(index + 1))
                .toList();
        return numbers.isEmpty()
                ? List.of()
                : List.of(
                        "the previous release does not apply deny rules for CONNECT (rule " + String.join(", ", numbers)
                                + " of rmqtt-acl) to clients that an authenticator admits; ban or remove those clients");
    }
}
