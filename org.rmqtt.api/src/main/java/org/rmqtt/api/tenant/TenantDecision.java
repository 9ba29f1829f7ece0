package org.rmqtt.api.tenant;

import java.util.Objects;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.security.ClientLimits;

/** The result of a {@link TenantResolver}. */
public sealed interface TenantDecision {
    /** The client has no tenant. It can use the topics of tenants only if it is a superuser. */
    TenantDecision NONE = new None();

    /** Nobody can tell now: a CONNECT is refused, and a connected client stays as it is. */
    TenantDecision UNAVAILABLE = new Refuse(ReasonCode.SERVER_UNAVAILABLE, "the tenant plug-in is not available");

    /** No tenant. */
    record None() implements TenantDecision {}

    /**
     * The client belongs to a tenant, also if it is a superuser.
     *
     * @param quota what all clients of the tenant may use together
     * @param limits override those of the listener and of the grant; they are read once, at CONNECT
     */
    record Member(Tenant tenant, TenantQuota quota, ClientLimits limits) implements TenantDecision {
        /** Nothing may be null. */
        public Member {
            Objects.requireNonNull(tenant, "tenant");
            Objects.requireNonNull(quota, "quota");
            Objects.requireNonNull(limits, "limits");
        }
    }

    /**
     * The client may not connect.
     *
     * @param reason the CONNACK reason code, an error
     * @param reasonString why, for the log and an MQTT 5.0 client
     */
    record Refuse(ReasonCode reason, String reasonString) implements TenantDecision {}
}
