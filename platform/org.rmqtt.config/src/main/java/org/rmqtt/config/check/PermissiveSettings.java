package org.rmqtt.config.check;

import com.electronwill.nightconfig.core.UnmodifiableConfig;
import com.electronwill.nightconfig.core.io.ParsingException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.rmqtt.api.config.DefaultPlugins;
import org.rmqtt.config.load.Loaded;
import org.rmqtt.support.toml.Canonical;

/** Finds the settings with which an operator has allowed something that can admit a stranger. */
final class PermissiveSettings {
    private record Permission(String key, String value, String effect) {
        Stream<String> findIn(Configured settings, String prefix) {
            return settings.text(key).equals(value)
                    ? Stream.of(prefix + key + " is " + value + ": " + effect)
                    : Stream.empty();
        }
    }

    private static final Permission ANY_TAKEOVER =
            new Permission("session_takeover", "any", "whoever knows a client id gets that client's session");

    private static final Permission ANY_PAGE = new Permission(
            "allow_anonymous", "true", "any web page in a browser on this machine can connect; set \"local\"");

    private static final List<Permission> OF_PLUGINS = List.of(
            new Permission(
                    "http_allow_anonymous",
                    "true",
                    "without a token or an account, every local user is an administrator"),
            new Permission("deny_if_error", "false", "the service's decisions do not apply while it fails"));

    private PermissiveSettings() {}

    /** One sentence for each setting of an enabled listener or a started plug-in. */
    static List<String> find(Loaded loaded, Set<String> started) {
        List<String> findings = new ArrayList<>();
        for (Configured listener : Configured.enabledListeners(loaded)) {
            ofListener(listener).forEach(findings::add);
        }
        boolean hasAuthenticator = started.stream().anyMatch(plugin -> plugin.startsWith("rmqtt-auth-"));
        for (String plugin : started) {
            Configured settings = Configured.plugin(loaded, plugin);
            OF_PLUGINS.stream()
                    .flatMap(each -> each.findIn(settings, plugin + ": "))
                    .forEach(findings::add);
            TokenSettings.risks(settings).forEach(risk -> findings.add(plugin + ": " + risk));
            if (DefaultPlugins.SECURITY.contains(plugin) && settings.values().get("rules") instanceof String[] rules) {
                IntStream.range(0, rules.length)
                        .filter(index -> admitsWithoutPassword(rules[index], hasAuthenticator))
                        .forEach(index ->
                                findings.add(plugin + ": rule " + (index + 1) + " allows CONNECT without a password"));
            }
        }
        return findings;
    }

    /** Anonymous clients on a reachable listener have an item of their own in the checklist. */
    private static Stream<String> ofListener(Configured listener) {
        String prefix = listener.listenerName() + ".";
        List<String> findings =
                new ArrayList<>(ANY_TAKEOVER.findIn(listener, prefix).toList());
        if (listener.isWebSocketListener() && !listener.isReachableListener()) {
            ANY_PAGE.findIn(listener, prefix).forEach(findings::add);
        }
        if (listener.isWebSocketListener()
                && listener.texts("trusted_proxies").stream().anyMatch(network -> network.endsWith("/0"))) {
            findings.add(prefix + "trusted_proxies includes every address: any client can choose its address");
        }
        return findings.stream();
    }

    /**
     * A rule for {@code "all"} defers to {@code allow_anonymous}, and only an authenticator gives attributes. A running authenticator
     * checks every user name, and overrules any rule that is not specifically for CONNECT.
     */
    private static boolean admitsWithoutPassword(String text, boolean hasAuthenticator) {
        List<?> rule = parse(text);
        if (rule.size() < 2
                || !isWord(rule.getFirst(), "allow")
                || !(rule.get(1) instanceof UnmodifiableConfig who)
                || who.contains("password")
                || who.contains("attr")) {
            return false;
        }
        Object action = rule.size() > 2 && rule.get(2) instanceof String named ? named : "all";
        return hasAuthenticator
                ? isWord(action, "connect") && !who.contains("user")
                : isWord(action, "connect") || isWord(action, "all");
    }

    private static boolean isWord(Object value, String word) {
        return word.equalsIgnoreCase(value.toString());
    }

    /** Empty for an invalid rule, which its plug-in reports. */
    private static List<?> parse(String rule) {
        try {
            return Canonical.parse(rule) instanceof List<?> parts ? parts : List.of();
        } catch (ParsingException e) {
            return List.of();
        }
    }
}
