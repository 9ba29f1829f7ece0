package org.rmqtt.support.link;

import java.io.IOException;
import java.util.List;

/** Grants links on a running node, or on its cluster. A service for the HTTP API. Thread-safe; calls block. */
public interface LinkSetup {
    /**
     * A grant to create. Its topics are those of the site.
     *
     * @param in the filters that this side receives
     * @param out the filters that this side sends
     * @param prefix what the site's topics begin with here; may be empty
     * @param tenant the tenant in which the link may connect; empty for none
     * @param server the address that the site dials, as a host, {@code host:port} or URL, or a list with commas; empty for that of a listener
     * @param ca the PEM certificates that the site is to trust; empty for the issuer of the listener's certificate
     * @param replaces whether an existing grant gets a new secret. It keeps the topics, the prefix and the tenant that the request leaves empty
     */
    record Request(
            String name,
            List<String> in,
            List<String> out,
            String prefix,
            String tenant,
            String server,
            String ca,
            boolean replaces) {}

    /**
     * A grant that has been created.
     *
     * @param siteFile the site's {@code rmqtt-link.toml}, which has the only copy of the secret
     * @param summary what was changed, in sentences
     */
    record Granted(String server, String siteFile, List<String> summary, List<String> warnings) {
        @Override
        public String toString() {
            return "the grant for " + server;
        }
    }

    /** A link or a grant of that name exists. */
    final class NameInUseException extends IllegalArgumentException {
        private static final long serialVersionUID = 1;

        public NameInUseException(String message) {
            super(message);
        }
    }

    /**
     * Creates a grant with a generated secret, and starts {@code rmqtt-link}.
     *
     * @param author the name for the history of the cluster configuration
     * @throws IllegalArgumentException if the request is invalid; nothing has changed then
     */
    Granted add(String author, Request request) throws IOException;
}
