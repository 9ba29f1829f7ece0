package org.rmqtt.core.session;

import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import org.rmqtt.api.feed.WhenFull;
import org.rmqtt.api.link.LinkQueues;
import org.rmqtt.api.tenant.Tenant;
import org.rmqtt.core.limits.memory.StateWeight;

/** The sessions of this node by client id. Any thread. */
public final class SessionRegistry {
    private final ConcurrentMap<String, Session> sessions = new ConcurrentHashMap<>();
    private final ConcurrentMap<Tenant, TenantUsage> tenants = new ConcurrentHashMap<>();
    private final LongAdder identityBytes = new LongAdder();
    private final DropHistory drops = new DropHistory();
    private final GroupHandovers handovers = new GroupHandovers();
    private volatile boolean storesQos0 = true;
    private volatile long maxQueueBytes;
    private volatile WhenFull whenFull = WhenFull.DROP_OLDEST;

    /** By link name; null until the link plug-in has been configured on this node. */
    private volatile Map<String, LinkQueues.Grant> linkGrants;

    /** The grants of site links by name; null if they are not known. */
    public Map<String, LinkQueues.Grant> linkGrants() {
        return linkGrants;
    }

    /** Replaces the grants of site links. */
    public void setLinkGrants(Map<String, LinkQueues.Grant> grants) {
        linkGrants = grants;
    }

    /** The session of a client, or null. */
    public Session get(String clientId) {
        return sessions.get(clientId);
    }

    /** All sessions, in no order; a live view. */
    public Collection<Session> all() {
        return sessions.values();
    }

    /** The drops of the sessions that are no longer here. */
    public DropHistory drops() {
        return drops;
    }

    /** How many sessions there are. */
    public int size() {
        return sessions.size();
    }

    /**
     * Puts a new session in the place of the one there, unless that belongs to a later claim.
     *
     * @return the session that has no place: the old one, the given one, or null if there was none before
     */
    public Session replace(Session fresh) {
        Session[] out = new Session[1];
        sessions.compute(fresh.clientId(), (id, old) -> {
            if (old != null && old.epoch() > fresh.epoch()) {
                out[0] = fresh;
                return old;
            }
            out[0] = old;
            if (old != null && old != fresh) {
                old.outbound().capacity().close();
            }
            if (old != null) {
                identityBytes.add(-old.identityBytes);
            }
            return old == null ? counted(fresh, 1) : fresh;
        });
        return out[0];
    }

    /** The session of a client; a new one if there is none. */
    public Session getOrMake(String clientId, Function<String, Session> maker) {
        return sessions.computeIfAbsent(clientId, id -> counted(maker.apply(id), 1));
    }

    /** Takes a session out, if it is the one there. */
    public void remove(Session session) {
        if (sessions.remove(session.clientId(), session)) {
            session.outbound().capacity().close();
            identityBytes.add(-session.identityBytes);
            counted(session, -1);
        }
    }

    /** Charges a session for the names of its client, for as long as it is in this registry. */
    public void weighIdentity(Session session, int bytes) {
        sessions.computeIfPresent(session.clientId(), (id, present) -> {
            if (present == session) {
                identityBytes.add(bytes - session.identityBytes);
                session.identityBytes = bytes;
            }
            return present;
        });
    }

    /** The heap that all sessions are charged. */
    public long weight() {
        return (long) size() * StateWeight.SESSION + identityBytes.sum();
    }

    private Session counted(Session session, int change) {
        if (session.tenant() != null) {
            tenants.compute(session.tenant(), (tenant, known) -> {
                TenantUsage usage = known == null ? new TenantUsage() : known;
                usage.sessions += change;
                return usage.sessions == 0 ? null : usage;
            });
        }
        return session;
    }

    /** How many sessions a tenant has. */
    public int size(Tenant tenant) {
        return usage(tenant).sessions;
    }

    /** What a tenant uses. */
    public TenantUsage usage(Tenant tenant) {
        return Objects.requireNonNullElseGet(tenants.get(tenant), TenantUsage::new);
    }

    /** What each tenant uses that has a session; a live view. */
    public Map<Tenant, TenantUsage> usages() {
        return Collections.unmodifiableMap(tenants);
    }

    /** Sets whether offline sessions queue QoS 0 messages. */
    public void setStoresQos0(boolean stores) {
        storesQos0 = stores;
    }

    /** Sets the policy for the queues of clients. */
    public void setWhenFull(WhenFull policy) {
        whenFull = policy;
    }

    /** Sets the size at which the queue of a client is full; 0 for no limit. */
    public void setMaxQueueBytes(long bytes) {
        maxQueueBytes = bytes;
    }

    long maxQueueBytes() {
        return maxQueueBytes;
    }

    WhenFull whenFull() {
        return whenFull;
    }

    boolean storesQos0() {
        return storesQos0;
    }

    /** The inboxes that have outlived their sessions. */
    public GroupHandovers handovers() {
        return handovers;
    }
}
