package org.rmqtt.oidc;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.rmqtt.api.config.ConfigValues;
import org.rmqtt.api.config.Settings;
import org.rmqtt.api.http.HostAlias;
import org.rmqtt.api.http.HttpCalls;
import org.rmqtt.api.tls.ClientTls;

/**
 * The validated settings.
 *
 * @param issuer without a trailing slash
 */
record OidcSettings(OidcConfig config, String issuer, SSLContext tls, Duration timeout) {
    static final String NO_GROUPS =
            "groups.read, groups.operate and groups.administer are empty, so nobody could sign in";

    /** Throws an {@link IllegalArgumentException} that names the key. */
    static OidcSettings of(Map<String, ?> properties, Function<String, Path> files) {
        OidcConfig config = new Settings(Oidc.PID).as(OidcConfig.class, properties);
        requireSet("issuer", config.issuer());
        requireSet("client_id", config.client__id());
        requireSet("client_secret", config.client__secret());
        if (Stream.of(config.groups_read(), config.groups_operate(), config.groups_administer())
                .flatMap(Stream::of)
                .allMatch(String::isBlank)) {
            throw new IllegalArgumentException(NO_GROUPS);
        }
        return new OidcSettings(
                config,
                issuer(config.issuer()),
                ClientTls.context(files.apply(config.tls_ca()), null),
                ConfigValues.parseDuration(config.timeout()));
    }

    private static void requireSet(String key, String value) {
        if (value.isBlank()) {
            throw new IllegalArgumentException(key + " is not set");
        }
    }

    /** Also accepts the URL of the discovery document, which is what many providers display. */
    static String issuer(String text) {
        URI url = secureUrl("issuer", text);
        if (url.getRawUserInfo() != null || url.getRawQuery() != null || url.getRawFragment() != null) {
            throw new IllegalArgumentException("issuer must not have credentials, a query or a fragment");
        }
        return text.strip().replaceFirst("(/\\.well-known/openid-configuration)?/*$", "");
    }

    /** Throws an {@link IllegalArgumentException} that does not quote the URL. */
    static URI secureUrl(String what, String text) {
        URI url;
        try {
            url = HttpCalls.url(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(what + " is invalid: " + e.getMessage(), e);
        }
        if (url.getScheme().equals("http") && !ConfigValues.isLoopback(HostAlias.reveal(url.getHost()))) {
            throw new IllegalArgumentException(
                    what
                            + " uses plain HTTP, which would expose the client secret and the tokens; use https://, with tls.ca for a private CA");
        }
        return url;
    }

    /** The highest scope that one of a user's groups has. */
    Optional<String> scopeOf(Collection<String> groups) {
        return Stream.of(
                        Map.entry("administer", config.groups_administer()),
                        Map.entry("operate", config.groups_operate()),
                        Map.entry("read", config.groups_read()))
                .filter(mapped -> !Collections.disjoint(groups, List.of(mapped.getValue())))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    @Override
    public String toString() {
        return issuer;
    }
}
