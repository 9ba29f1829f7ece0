package org.rmqtt.runtime.plugin;

import java.util.List;
import java.util.stream.Stream;

/** Reads the lists of the section {@code plugins}. */
public final class PluginNames {
    private PluginNames() {}

    /** The names in a list. A container passes it as one string, with blanks, commas or TOML's brackets and quotes. */
    public static List<String> of(String... items) {
        return Stream.of(items)
                .flatMap(item -> Stream.of(item.split("[\\s,\\[\\]\"']")))
                .filter(name -> !name.isEmpty())
                .toList();
    }
}
