package org.rmqtt.web.hook;

import java.nio.file.Path;
import java.util.List;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.SettingsCheck;
import org.rmqtt.api.config.Table;

/** Reports what {@link HookSettings} rejects, and the durable queues, which the previous release does not read. */
final class HookCheck implements SettingsCheck {
    @Override
    public List<Finding> check(Table settings) {
        return Finding.ofParser("", () -> HookSettings.of(settings.properties()));
    }

    @Override
    public List<String> checkRollback(Table settings, Path dataDir) {
        return HookSettings.of(settings.properties()).rules().stream()
                .filter(rule -> rule.event() == HookEvent.MESSAGE_PUBLISH)
                .flatMap(rule -> rule.urls().stream().map(url -> QueueSpec.name(rule.action(), url)))
                .distinct()
                .map(name -> "the previous release fills the web-hook queue " + name
                        + " and never reads it; wait until it is empty, remove its rule.message_publish from "
                        + WebHook.NAME + ".toml, and DELETE /api/v1/bridges/" + QueueSpec.PREFIX + name)
                .toList();
    }
}
