package org.rmqtt.auth.ldap;

import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.SearchRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jetbrains.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The replicas of a directory. One is used until it fails, and then the next. Thread-safe. */
final class Servers implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Servers.class);

    private final List<Connections> servers;
    private volatile int current;

    /** {@code authorities} is null for those of the JDK. Does not connect. */
    Servers(LdapConfig config, @Nullable Path authorities) {
        servers = Stream.of(config.url())
                .map(url -> new Connections(url, config, authorities))
                .toList();
    }

    boolean isEncrypted() {
        return servers.stream().allMatch(Connections::isEncrypted);
    }

    /** Blocks. Tries each server at most once; an answer of a working server, such as a refusal, is final. */
    <T> T use(Connections.Use<T> use) throws LDAPException {
        int first = current;
        for (int attempt = 0; ; attempt++) {
            int index = (first + attempt) % servers.size();
            try {
                T result = servers.get(index).use(use);
                if (index != first) {
                    failOver(first, index);
                }
                return result;
            } catch (Connections.Unreachable e) {
                if (attempt == servers.size() - 1) {
                    throw e;
                }
            }
        }
    }

    private synchronized void failOver(int from, int to) {
        if (current == from) {
            current = to;
            LOG.warn(
                    "LDAP failover: {} is unavailable; using {}",
                    servers.get(from).url(),
                    servers.get(to).url());
        }
    }

    /** Blocks, and fails unless a server answers a request for its root DSE, if only with a refusal. */
    void probe() throws LDAPException {
        use(connection -> {
            try {
                return connection.getEntry("", SearchRequest.NO_ATTRIBUTES) != null;
            } catch (LDAPException e) {
                if (e.getResultCode().isConnectionUsable()) {
                    return false;
                }
                throw e;
            }
        });
    }

    @Override
    public void close() {
        servers.forEach(Connections::close);
    }
}
