package org.rmqtt.launcher;

import java.security.Security;

/**
 * Shortens the JVM's DNS cache, which ignores the records' TTL and holds addresses for 30 s and failures for 10 s. Discovery, cluster peers,
 * bridges and Redis all reconnect by name, mostly inside libraries, and would otherwise retry a stale address for that long.
 */
final class DnsCache {
    private static final String SECONDS = "1";
    private static final String TTL = "networkaddress.cache.ttl";
    private static final String NEGATIVE_TTL = "networkaddress.cache.negative.ttl";

    /** What the JDK's own {@code java.security} file sets. */
    private static final String JDK_NEGATIVE_TTL = "10";

    private DnsCache() {}

    /** Call it before the first lookup, when the JDK reads these properties. What the operator has set is kept. */
    static void shorten() {
        if (Security.getProperty(TTL) == null) {
            Security.setProperty(TTL, System.getProperty("sun.net.inetaddr.ttl", SECONDS));
        }
        // gRPC's resolver, which Ratis uses, has a cache of its own, and reads a system property of the same name
        System.getProperties().putIfAbsent(TTL, Security.getProperty(TTL));
        String negative = Security.getProperty(NEGATIVE_TTL);
        if (negative == null || negative.equals(JDK_NEGATIVE_TTL)) {
            Security.setProperty(NEGATIVE_TTL, System.getProperty("sun.net.inetaddr.negative.ttl", SECONDS));
        }
    }
}
