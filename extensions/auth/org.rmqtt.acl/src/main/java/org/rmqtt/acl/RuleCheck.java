package org.rmqtt.acl;

import java.util.ArrayList;
import java.util.List;
import org.rmqtt.acl.rule.Rule;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.SettingsCheck;
import org.rmqtt.api.config.Table;

/** Finds rules that cannot be parsed. */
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
}
