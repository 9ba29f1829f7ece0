package org.rmqtt.config.key;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.jar.Attributes;
import java.util.regex.Pattern;
import org.rmqtt.api.config.DefaultPlugins;

/** Recognizes a security plug-in by its jar, because its file is checked before the bundle is installed. */
final class SecurityBundles {
    /** Any other value of {@code RMQTT-Kind} counts as {@code security}, as it does at run time. */
    private static final List<String> OTHER_KINDS = List.of("", "cluster", "storage", "other");

    private static final Pattern SECURITY_SERVICE =
            Pattern.compile("<(?:\\w+:)?provide\\s+interface\\s*=\\s*[\"']org\\.rmqtt\\.api\\.[\\w.]+\\."
                    + "(?:Authenticator|Authorizer|Gatekeeper|TenantResolver|IdentityProvider)[\"']");

    private SecurityBundles() {}

    /** A jar that cannot be read counts as one. */
    static boolean contains(String plugin, BundleJar jar) {
        if (DefaultPlugins.SECURITY.contains(plugin) || DefaultPlugins.ADMINISTRATION.contains(plugin)) {
            return true;
        }
        try {
            Attributes headers = jar.headers();
            String kind = Objects.toString(headers.getValue("RMQTT-Kind"), "");
            return !OTHER_KINDS.contains(kind.strip().toLowerCase(Locale.ROOT))
                    || (headers.getValue("Service-Component") != null && providesSecurityService(jar));
        } catch (IOException e) {
            return true;
        }
    }

    private static boolean providesSecurityService(BundleJar jar) throws IOException {
        return jar.readAll().entrySet().stream()
                .filter(entry -> entry.getKey().endsWith(".xml"))
                .anyMatch(entry -> SECURITY_SERVICE
                        .matcher(new String(entry.getValue(), UTF_8))
                        .find());
    }
}
