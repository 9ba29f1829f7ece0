package org.rmqtt.auth.file;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.SettingsCheck;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.tls.FileChecks;

/** Checks that the settings name a password file, and that the files can be used. */
final class FileCheck implements SettingsCheck {
    @Override
    public List<Finding> check(Table settings) {
        return settings.text("password_file").isBlank()
                ? List.of(Finding.invalid("password_file", "password_file is empty"))
                : List.of();
    }

    @Override
    public List<Finding> checkUsable(Table settings, Function<String, Path> files) {
        List<Finding> found = new ArrayList<>(new FileChecks(settings, files)
                .read("acl_file", new FileAuthorizer()::configure)
                .findings());
        Path passwords = files.apply(settings.text("password_file"));
        try {
            WatchedFile.text(passwords);
        } catch (NoSuchFileException e) {
            // the first user creates the file, so the plug-in may start without it
            found.add(new Finding(
                    "password_file", Finding.Kind.FLAW, "password_file does not exist; create it with rmqttd passwd"));
        } catch (IOException e) {
            found.add(Finding.invalid("password_file", "password_file: " + new PasswordFile(passwords).describe(e)));
        }
        return found;
    }
}
