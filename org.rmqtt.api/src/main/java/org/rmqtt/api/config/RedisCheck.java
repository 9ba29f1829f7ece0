package org.rmqtt.api.config;

import java.util.List;
import java.util.regex.Pattern;

/** Checks the keys {@code storage.redis.*} or {@code storage.redis-cluster.*} of a plug-in whose {@code storage.type} selects them. */
public final class RedisCheck implements SettingsCheck {
    private static final Pattern BROKEN_ESCAPE = Pattern.compile("%(?!\\p{XDigit}{2}).*@");

    /** For {@link MoreKeys#checks}. */
    public RedisCheck() {}

    @Override
    public List<Finding> check(Table settings) {
        String type = settings.text("storage.type");
        if (!type.startsWith("redis")) {
            return List.of();
        }
        String servers = "storage." + type + (type.equals("redis") ? ".url" : ".urls");
        String prefix = "storage." + type + ".prefix";
        return Finding.ofParser("storage.type", () -> {
            if (settings.text(servers).isBlank()) {
                throw new InvalidSettingException(servers, "storage.type = " + type + " requires " + servers);
            }
            List<String> urls = type.equals("redis") ? List.of(settings.text(servers)) : settings.texts(servers);
            if (urls.stream().anyMatch(BROKEN_ESCAPE.asPredicate())) {
                throw settings.invalid(servers, "write % in a user name or password as %25");
            }
            if (!settings.text(prefix).strip().replace("{node}", "1").matches("[^{}]+")) {
                throw settings.invalid(prefix, "it must be a string without braces, except in {node}");
            }
        });
    }
}
