package org.rmqtt.ban;

import java.util.List;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.SettingsCheck;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.security.Network;

/** Reports the exempt networks that {@link BanRules} cannot parse. */
final class BanCheck implements SettingsCheck {
    @Override
    public List<Finding> check(Table settings) {
        return Finding.ofParser(
                "exempt",
                () -> settings.read(
                        "exempt",
                        all -> settings.texts("exempt").stream()
                                .map(Network::parse)
                                .toList()));
    }
}
