package org.rmqtt.core.broadcast;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.rmqtt.core.limits.memory.StateWeight;
import org.rmqtt.wire.AnnouncementProto;
import org.rmqtt.wire.DemandProto;
import org.rmqtt.wire.PresenceProto;

/** What another node has announced. Written on the thread of the package; clients and filters may be read anywhere. */
final class Announced {
    final Map<String, PresenceProto> clients = new ConcurrentHashMap<>();
    final Map<String, DemandProto> filters = new ConcurrentHashMap<>();

    /** Those of the filters that are of shared groups. */
    final Set<String> groups = new HashSet<>();

    private volatile long weight;
    private long row;

    /** What was known before this row and has not been said again; it holds until the row is complete. */
    private Set<String> oldClients = new HashSet<>();

    private Set<String> oldFilters = new HashSet<>();

    /** Whether the node has said anything to this process. */
    boolean hasSpoken() {
        return row != 0;
    }

    boolean follows(AnnouncementProto news) {
        return news.getFirst() || news.getRow() == row;
    }

    /** Gives the filters that may have changed. */
    Set<String> take(AnnouncementProto news) {
        if (news.getFirst()) {
            row = news.getRow();
            oldClients = new HashSet<>(clients.keySet());
            oldFilters = new HashSet<>(filters.keySet());
        }
        news.getClientsMap().forEach((id, presence) -> {
            oldClients.remove(id);
            putClient(id, presence.getGone() ? null : presence);
        });
        news.getFiltersMap().forEach((filter, demand) -> {
            oldFilters.remove(filter);
            put(filter, demand);
        });
        Set<String> changed = new HashSet<>(news.getFiltersMap().keySet());
        if (news.getComplete()) {
            oldClients.forEach(id -> putClient(id, null));
            oldFilters.forEach(filter -> put(filter, DemandProto.NOBODY));
            changed.addAll(oldFilters);
            oldClients = new HashSet<>();
            oldFilters = new HashSet<>();
        }
        return changed;
    }

    /** The heap that all this is charged; any thread. */
    long weight() {
        return weight;
    }

    private void putClient(String id, PresenceProto presence) {
        PresenceProto before = presence == null ? clients.remove(id) : clients.put(id, presence);
        weight += ((presence == null ? 0 : 1) - (before == null ? 0 : 1)) * StateWeight.announcement(id);
    }

    void put(String filter, DemandProto demand) {
        int before = filters.size();
        if (demand == DemandProto.NOBODY) {
            filters.remove(filter);
            groups.remove(filter);
        } else if (filters.put(filter, demand) == null && PeerLink.isGroup(filter)) {
            groups.add(filter);
        }
        weight += (filters.size() - before) * StateWeight.announcement(filter);
    }
}
