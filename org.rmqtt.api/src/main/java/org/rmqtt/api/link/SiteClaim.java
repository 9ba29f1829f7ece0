package org.rmqtt.api.link;

import java.time.Duration;
import java.util.Objects;

/** Whether a site may have a link's name, given its {@link SiteHolder}. */
public sealed interface SiteClaim {

    /** Accepts a site without an identity. */
    SiteClaim UNIDENTIFIED = new Accept("", false, Duration.ZERO);

    /**
     * The site may connect. Only its data connection makes it the holder, so the components have no effect on a control connection.
     *
     * @param site is stored with the session, and is the next {@link SiteHolder#site}
     * @param replacesSite whether the session's incoming QoS 2 exchanges are those of another site, and must be forgotten
     * @param probation how long CONNACK waits after the holder has been disconnected. If that reconnects meanwhile, this connection is refused
     */
    record Accept(String site, boolean replacesSite, Duration probation) implements SiteClaim {
        /** No component may be null. */
        public Accept {
            Objects.requireNonNull(site, "site");
            Objects.requireNonNull(probation, "probation");
        }
    }

    /**
     * The name belongs to another site.
     *
     * @param reason the Reason String of the CONNACK
     */
    record Refuse(String reason) implements SiteClaim {
        /** The reason must not be null. */
        public Refuse {
            Objects.requireNonNull(reason, "reason");
        }
    }
}
