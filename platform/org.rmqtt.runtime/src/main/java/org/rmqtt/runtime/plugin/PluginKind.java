package org.rmqtt.runtime.plugin;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Enumeration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.rmqtt.api.backlog.MessageStore;
import org.rmqtt.api.cluster.CommandLog;
import org.rmqtt.api.event.BrokerListener;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.api.plugin.Addressing;
import org.rmqtt.api.plugin.AutoSubscriber;
import org.rmqtt.api.plugin.ClientLimiter;
import org.rmqtt.api.plugin.DeliveryInterceptor;
import org.rmqtt.api.plugin.FilterInterceptor;
import org.rmqtt.api.plugin.PublishInterceptor;
import org.rmqtt.api.plugin.SharedSubscriptionStrategy;
import org.rmqtt.api.security.Authenticator;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.api.security.EnhancedAuthenticator;
import org.rmqtt.api.security.Gatekeeper;
import org.rmqtt.api.store.RetainStore;
import org.rmqtt.api.tenant.TenantResolver;

/**
 * What a plug-in is to the node. Only the first three kinds keep clients out while they are not ready. The kind is read from the
 * bundle's metadata, because a plug-in that has failed has registered no service, and may not even be resolved.
 */
enum PluginKind {
    CLUSTER(CommandLog.class),
    SECURITY(Authenticator.class, Authorizer.class, Gatekeeper.class, TenantResolver.class),
    STORAGE(Journal.class, RetainStore.class, MessageStore.class),
    OTHER(
            BrokerListener.class,
            PublishInterceptor.class,
            FilterInterceptor.class,
            DeliveryInterceptor.class,
            ClientLimiter.class,
            AutoSubscriber.class,
            Addressing.class,
            SharedSubscriptionStrategy.class,
            EnhancedAuthenticator.class);

    /** Names the kind of a bundle that registers its services in code. */
    static final String HEADER = "RMQTT-Kind";

    private static final Pattern PROVIDE = Pattern.compile("<(?:\\w+:)?provide\\s+interface\\s*=\\s*[\"']([^\"']+)");

    @SuppressWarnings("ImmutableEnumChecker")
    private final List<Class<?>> services;

    PluginKind(Class<?>... services) {
        this.services = List.of(services);
    }

    /** A bundle that declares no kind may register a security service in code, so it fails closed. */
    static PluginKind of(Bundle bundle) {
        return declaredBy(bundle).stream().sorted().findFirst().orElse(SECURITY);
    }

    /** The kind in the bundle's header, and those of the services that its components provide. A bridge is {@link #OTHER}. */
    static Set<PluginKind> declaredBy(Bundle bundle) {
        Set<PluginKind> kinds = EnumSet.noneOf(PluginKind.class);
        String named = header(bundle, HEADER);
        if (!named.isEmpty()) {
            // a misspelled value must not open access
            kinds.add(Stream.of(values())
                    .filter(kind -> kind.name().equalsIgnoreCase(named))
                    .findAny()
                    .orElse(SECURITY));
        }
        if (!header(bundle, "RMQTT-Bridge-Testers").isEmpty()) {
            kinds.add(OTHER);
        }
        try {
            List<String> provided = providedServices(bundle);
            Stream.of(values())
                    .filter(kind -> kind.services.stream().anyMatch(type -> provided.contains(type.getName())))
                    .forEach(kinds::add);
        } catch (IOException | IllegalStateException e) {
            // access control fails closed
            kinds.add(SECURITY);
        }
        return kinds;
    }

    /** Reads the component descriptions, because SCR knows only those of started bundles. */
    static List<String> providedServices(Bundle bundle) throws IOException {
        List<String> names = new ArrayList<>();
        for (String clause : header(bundle, "Service-Component").split(",", -1)) {
            for (URL description : entries(bundle, clause.strip())) {
                try (InputStream in = description.openStream()) {
                    PROVIDE.matcher(new String(in.readAllBytes(), UTF_8))
                            .results()
                            .forEach(match -> names.add(match.group(1)));
                }
            }
        }
        return names;
    }

    /** The last segment of the path may have wildcards. */
    private static List<URL> entries(Bundle bundle, String path) {
        int slash = path.lastIndexOf('/');
        Enumeration<URL> found = path.isEmpty()
                ? null
                : bundle.findEntries(slash < 0 ? "/" : path.substring(0, slash + 1), path.substring(slash + 1), false);
        return found == null ? List.of() : Collections.list(found);
    }

    private static String header(Bundle bundle, String name) {
        return Objects.requireNonNullElse(bundle.getHeaders("").get(name), "").strip();
    }
}
