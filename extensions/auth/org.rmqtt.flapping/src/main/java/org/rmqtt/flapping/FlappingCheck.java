package org.rmqtt.flapping;

import java.util.List;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.SettingsCheck;
import org.rmqtt.api.config.Table;

/** Reports the exempt networks that cannot be parsed. */
final class FlappingCheck implements SettingsCheck {
    @Override
    public List<Finding> check(Table settings) {
        return Finding.ofParser("allow_peerhosts", () -> Rule.exemptNetworks(settings));
    }
}
