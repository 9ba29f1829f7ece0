package org.rmqtt.runtime.plugin;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Enumeration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.rmqtt.api.backlog.MessageStore;
import org.rmqtt.api.cluster.CommandLog;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.api.security.Authenticator;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.api.security.Gatekeeper;
import org.rmqtt.api.store.RetainStore;
import org.rmqtt.api.tenant.TenantResolver;

/** What a plug-in is to the node. Only the first three kinds keep clients out while they are not ready. */
enum PluginKind {
    CLUSTER(CommandLog.class),
    SECURITY(Authenticator.class, Authorizer.class, Gatekeeper.class, TenantResolver.class),
    STORAGE(Journal.class, RetainStore.class, MessageStore.class),
    OTHER;

    /** The service interfaces, as the constant pool of a class file has them: the length, and the internal name. */
    @SuppressWarnings("ImmutableEnumChecker")
    private final List<String> constants;

    PluginKind(Class<?>... services) {
        constants = Stream.of(services)
                .map(service -> service.getName().replace('.', '/'))
                .map(name -> (char) name.length() + name)
                .toList();
    }

    static PluginKind of(Bundle bundle) {
        return Collections.min(allOf(bundle));
    }

    /**
     * The kinds whose service interfaces the bundle's classes refer to. The classes are read, because a plug-in that has failed or is
     * not ready has registered no service, and may not even be resolved.
     */
    static Set<PluginKind> allOf(Bundle bundle) {
        Set<PluginKind> kinds = EnumSet.of(OTHER);
        try {
            Enumeration<URL> classes = bundle.findEntries("/", "*.class", true);
            for (URL each :
                    Collections.list(Objects.requireNonNullElse(classes, Collections.<URL>emptyEnumeration()))) {
                try (InputStream in = each.openStream()) {
                    kinds.addAll(ofClass(new String(in.readAllBytes(), ISO_8859_1)));
                }
            }
            return kinds;
        } catch (IOException | IllegalStateException e) {
            // access control fails closed
            return EnumSet.of(SECURITY);
        }
    }

    private static List<PluginKind> ofClass(String content) {
        return Stream.of(values())
                .filter(kind -> kind.constants.stream().anyMatch(content::contains))
                .toList();
    }
}
