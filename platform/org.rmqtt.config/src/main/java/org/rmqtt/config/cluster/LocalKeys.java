package org.rmqtt.config.cluster;

import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.rmqtt.api.config.DefaultPlugins;

/** Tells the keys that may differ between nodes. They are neither shared nor compared. Immutable. */
final class LocalKeys {
    private static final Pattern OF_PLUGIN = Pattern.compile("(?:plugins|settings)/([^/]+)(?:/.*)?");

    private static final Pattern ADDRESSES_AND_PATHS = Pattern.compile(
            "settings/[^/]+/(?:.*[._])?(?:laddr|dir|path|file|location|tls\\.(?:cert|key|ca)|root_cert|client_cert|client_key)");

    /** Addresses and paths of our own plug-ins that earlier releases share. Other plug-ins may mean something else by these names. */
    private static final Pattern FORMERLY_SHARED = Pattern.compile(
            "settings/rmqtt-[^/]+/(?:.*\\.)?(?:challenge_addr|ca_certificate|public_key|root_certificates)");

    private final List<Pattern> configured;

    /** Takes the patterns of {@code plugins.node_local_keys}, in which a star stands for any characters. */
    LocalKeys(List<String> patterns) {
        configured = patterns.stream()
                .map(pattern -> Pattern.compile(
                        Arrays.stream(pattern.split("\\*", -1))
                                .map(Pattern::quote)
                                .collect(Collectors.joining(".*")),
                        Pattern.DOTALL))
                .toList();
    }

    boolean contains(String key) {
        return containsInAllReleases(key) || FORMERLY_SHARED.matcher(key).matches();
    }

    /** An earlier release commits and compares the other keys, so they stay in fingerprints, and their committed values apply. */
    boolean containsInAllReleases(String key) {
        Matcher plugin = OF_PLUGIN.matcher(key);
        return plugin.matches() && DefaultPlugins.isNodeLocal(plugin.group(1))
                || ADDRESSES_AND_PATHS.matcher(key).matches()
                || configured.stream().anyMatch(pattern -> pattern.matcher(key).matches());
    }
}
