package org.rmqtt.acl;

import java.util.ArrayList;
import java.util.List;
import org.rmqtt.acl.rule.Rule;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.SettingsCheck;
import org.rmqtt.api.config.Table;

/** Finds rules that cannot be parsed or that match no client. */
final class RuleCheck implements SettingsCheck {
    @Override
    public List<Finding> check(Table settings) {
        List<String> rules = settings.texts("rules");
        List<Finding> findings = new ArrayList<>();
        for (int i = 0; i < rules.size(); i++) {
            String path = "rules." + i;
            try {
                String flaw = Rule.parse(rules.get(i)).flaw();
                if (flaw != null) {
                    findings.add(
                            new Finding(path, Finding.Kind.FLAW, "rule " + (i + 1) + " matches no client: " + flaw));
                }
            } catch (IllegalArgumentException e) {
                findings.add(Finding.invalid(path, "rule " + (i + 1) + ": " + e.getMessage()));
            }
        }
        return findings;
    }
}
