package org.rmqtt.api.config;

import java.nio.file.Files;
import java.nio.file.Path;

/** Finds the files that settings name. */
public final class ConfigFile {
    private ConfigFile() {}

    /**
     * The file of a name: beside the main configuration, unless only the working folder has it. Null for an empty name.
     *
     * @param main the framework property {@code rmqtt.config.file}, which may be null
     */
    public static Path beside(String main, String name) {
        if (name.isBlank()) {
            return null;
        }
        Path here = Path.of(name).toAbsolutePath();
        Path beside = main == null ? here : Path.of(main).toAbsolutePath().resolveSibling(name);
        return Files.exists(here) && !Files.exists(beside) ? here : beside;
    }
}
