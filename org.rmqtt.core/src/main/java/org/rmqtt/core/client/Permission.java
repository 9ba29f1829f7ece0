package org.rmqtt.core.client;

import org.rmqtt.api.security.Verdict;
import org.rmqtt.api.tenant.Tenant;

/**
 * What the authorisers have said to a request.
 *
 * @param verdict the decision
 * @param isCertain false if it is a refusal because somebody could not be asked
 */
record Permission(Verdict.Known verdict, boolean isCertain) {
    static final Permission SUPERUSER = of(true, "the client is a superuser", false, true);
    static final Permission UNDISPUTED = of(true, "no rule denies it", false, true);
    static final Permission RESERVED =
            of(false, "only a superuser without a tenant may use topics below " + Tenant.ROOT, false, true);

    static Permission of(boolean allowed, String reason, boolean disconnect, boolean isCertain) {
        return new Permission(new Verdict.Known(allowed, reason, disconnect, 0), isCertain);
    }

    boolean allowed() {
        return verdict.allowed();
    }

    /** What a client is told: a text, with the reason if there is one. */
    String explained(String text) {
        return verdict.reason() == null ? text : text + ": " + verdict.reason();
    }
}
