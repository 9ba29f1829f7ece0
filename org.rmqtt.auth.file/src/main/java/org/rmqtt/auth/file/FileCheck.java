package org.rmqtt.auth.file;

import java.util.List;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.SettingsCheck;
import org.rmqtt.api.config.Table;

/** Checks that the settings name a password file. */
final class FileCheck implements SettingsCheck {
    @Override
    public List<Finding> check(Table settings) {
        return settings.text("password_file").isBlank()
                ? List.of(Finding.invalid("password_file", "password_file is empty"))
                : List.of();
    }
}
