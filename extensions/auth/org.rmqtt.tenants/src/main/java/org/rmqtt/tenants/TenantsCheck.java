package org.rmqtt.tenants;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.SettingsCheck;
import org.rmqtt.api.config.Table;

/** Reports the settings that {@link TenantPolicy} rejects, with file and line. */
final class TenantsCheck implements SettingsCheck {
    @Override
    public List<Finding> check(Table settings) {
        new TenantPolicy(settings);
        return List.of();
    }

    /** The shipped file has no source, which is no error until the plug-in starts. */
    @Override
    public List<Finding> checkUsable(Table settings, Function<String, Path> files) {
        return new TenantPolicy(settings).lacksSource()
                ? List.of(Finding.invalid("", TenantPolicy.NO_SOURCE))
                : List.of();
    }
}
