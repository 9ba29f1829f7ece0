package org.rmqtt.auth.file;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.SettingsCheck;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.tls.FileChecks;

/** Checks that the settings name a password file, and that the files can be used. */
final class FileCheck implements SettingsCheck {
    @Override
    public List<Finding> check(Table settings) {
        List<Finding> found = new ArrayList<>();
        if (settings.text("password_file").isBlank()) {
            found.add(Finding.invalid("password_file", "password_file is empty"));
        }
        Set<String> names = new HashSet<>();
        for (Table table : settings.tables("listeners")) {
            String key = table.path() + "names";
            table.texts("names").stream()
                    .filter(name -> !names.add(name))
                    .forEach(name -> found.add(Finding.invalid(key, key + ": listener " + name + " has two tables")));
        }
        return found;
    }

    @Override
    public List<Finding> checkUsable(Table settings, Function<String, Path> files) {
        AccessFiles access = new AccessFiles();
        List<Finding> found = new ArrayList<>(
                new FileChecks(settings, files).read("acl_file", access::acl).findings());
        for (Table table : settings.tables("listeners")) {
            FileChecks checks = new FileChecks(table, files)
                    .read("acl_file", access::acl)
                    .read("dynamic_security_file", access::dynamicSecurity);
            if (!table.text("password_file").equals(settings.text("password_file"))) {
                checks.read("password_file", access::passwords);
            }
            found.addAll(checks.findings());
        }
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

    @Override
    public Optional<Duration> loginCpuTime(Table settings, Function<String, Path> files, Path dataDir) {
        try {
            return Optional.of(LoginCost.estimate(LoginCost.hashes(settings, files, dataDir), LoginCost::measure));
        } catch (IOException | IllegalArgumentException e) {
            // the checklist then leaves the item to the operator
            return Optional.empty();
        }
    }
}
