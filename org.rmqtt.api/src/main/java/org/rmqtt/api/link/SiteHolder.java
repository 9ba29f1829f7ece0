package org.rmqtt.api.link;

import java.time.Duration;

/**
 * The site that has last connected to a link's session, as all nodes know it.
 *
 * @param site what its {@link SiteClaim.Accept} has stored; empty if it has no identity, or if no site has connected
 * @param address where it has connected from
 * @param isConnected whether it still is
 * @param offline for how long it has not been connected
 */
public record SiteHolder(String site, String address, boolean isConnected, Duration offline) {

    /** Of a link without a session. */
    public static final SiteHolder NONE = new SiteHolder("", "", false, Duration.ZERO);
}
