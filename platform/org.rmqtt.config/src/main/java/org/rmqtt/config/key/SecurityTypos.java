package org.rmqtt.config.key;

import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.rmqtt.api.config.DefaultPlugins;

/** Finds misspelt names of security plug-ins. Ignoring one would leave the broker open, so it is an error. */
public final class SecurityTypos {
    private static final Pattern PREFIX = Pattern.compile("^rmqtt[-_. ]*", Pattern.CASE_INSENSITIVE);

    private SecurityTypos() {}

    /** The security plug-in that a name is, or may be meant to be. */
    public static Optional<String> plugin(String name) {
        return Stream.concat(DefaultPlugins.SECURITY.stream(), DefaultPlugins.ADMINISTRATION.stream())
                .filter(known -> Nearest.isSlip(bare(name), bare(known), 1))
                .findFirst();
    }

    private static String bare(String name) {
        return PREFIX.matcher(name).replaceFirst("");
    }
}
