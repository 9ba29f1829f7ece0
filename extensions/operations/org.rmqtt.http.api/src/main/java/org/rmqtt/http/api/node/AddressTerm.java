package org.rmqtt.http.api.node;

import org.rmqtt.api.security.Network;

/** A search term that matches an IP address by value, in whichever notation it is written. Immutable. */
public final class AddressTerm {
    /** The term as the API would print it. */
    private final String canonical;

    /** A term that is no address or network matches only itself. No name is looked up. */
    public AddressTerm(String term) {
        canonical = canonical(term);
    }

    private static String canonical(String term) {
        int zone = term.indexOf('%');
        try {
            return zone < 0
                    ? Network.parse(term).toString()
                    : Network.parse(term.substring(0, zone))
                            + term.substring(zone).replace("]", "");
        } catch (IllegalArgumentException notAnAddress) {
            return term;
        }
    }

    /** Whether the term means an address as the API prints it. A term without a zone ID matches every zone. */
    public boolean matches(String printed) {
        return printed.startsWith(canonical)
                && (printed.length() == canonical.length() || printed.charAt(canonical.length()) == '%');
    }
}
