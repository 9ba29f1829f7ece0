package org.rmqtt.api.config;

import java.util.List;
import java.util.regex.Pattern;

/** The plug-ins that run without being in {@code plugins.default_startups}, unless they are disabled. */
public final class DefaultPlugins {
    /** The core does their work. */
    public static final List<String> OF_THE_CORE =
            List.of("rmqtt-counter", "rmqtt-retainer", "rmqtt-shared-subscription");

    /** RMQTT's plug-in for delayed messages, which has no bundle here. Listing it has no effect. */
    public static final String DELAYED = "rmqtt-delayed";

    /** Started before clients can connect: what they left behind has to be there, and the rules. */
    public static final List<String> FIRST = List.of("rmqtt-session-storage", "rmqtt-acl", "rmqtt-ban");

    /** Started once the listeners are open. */
    public static final List<String> LATER = List.of("rmqtt-http-api");

    /** The plug-ins of this project that keep clients out or restrict them, whether or not they run by default. */
    public static final List<String> SECURITY = List.of(
            "rmqtt-acl",
            "rmqtt-ban",
            "rmqtt-auth-file",
            "rmqtt-auth-http",
            "rmqtt-auth-jwt",
            "rmqtt-auth-ldap",
            "rmqtt-auth-sql",
            "rmqtt-tenants");

    /** The plug-ins of this project that keep no client out, but admit operators by a secret in their settings. */
    public static final List<String> ADMINISTRATION = List.of("rmqtt-http-api");

    /** The plug-ins of this project whose jars are not in every distribution. */
    public static final List<String> OPTIONAL =
            List.of("rmqtt-auth-ldap", "rmqtt-auth-sql", "rmqtt-bridge-egress-pulsar", "rmqtt-bridge-ingress-pulsar");

    private static final Pattern NODE_LOCAL = Pattern.compile("rmqtt-(?:cluster-\\w+|session-storage[\\w-]*)");

    private DefaultPlugins() {}

    /** Whether a plug-in provides the Raft log, and with it the {@link SettingsLog}. */
    public static boolean providesLog(String plugin) {
        return plugin.equals("rmqtt-cluster-raft");
    }

    /** Whether a plug-in configures the node's cluster membership or storage, which nodes do not share. */
    public static boolean isNodeLocal(String plugin) {
        return NODE_LOCAL.matcher(plugin).matches();
    }
}
