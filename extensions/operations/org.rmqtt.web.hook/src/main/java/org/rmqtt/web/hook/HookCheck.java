package org.rmqtt.web.hook;

import java.util.List;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.SettingsCheck;
import org.rmqtt.api.config.Table;

/** Reports what {@link HookSettings} rejects. */
final class HookCheck implements SettingsCheck {
    @Override
    public List<Finding> check(Table settings) {
        return Finding.ofParser("", () -> HookSettings.of(settings.properties()));
    }
}
