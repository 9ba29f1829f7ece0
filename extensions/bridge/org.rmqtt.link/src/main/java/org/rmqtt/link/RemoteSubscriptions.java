package org.rmqtt.link;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.link.FilterSet;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.bridge.mqtt.SessionHandler;

/**
 * Makes the subscriptions of the link's session equal to this side's interest, during one connection. It subscribes before it unsubscribes,
 * so that there is no gap. Thread-safe.
 */
final class RemoteSubscriptions {

    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final int PACKET_CHARS = 8 << 10;

    /** The server pauses the messages behind each request. With so many in flight, further changes wait, and then share a packet. */
    private static final int MAX_IN_FLIGHT = 8;

    /** Sends a request. */
    interface Server {

        /** Subscribes to filters, and asks for the retained messages of those that the session does not have yet. */
        void subscribe(int packetId, List<String> filters, Set<String> withoutRetained);

        void unsubscribe(int packetId, List<String> filters);
    }

    private final Server server;
    private final Consumer<List<String>> onRemoved;

    /** What the session is known to have. */
    private final Set<String> held;

    /** What this connection has subscribed to. A request of the previous one may have taken effect after the server listed the session. */
    private final Set<String> requested = new HashSet<>();

    private final Map<Integer, List<String>> inFlight = new HashMap<>();
    private final Map<String, Integer> refused = new HashMap<>();
    private @Nullable FilterSet wanted;
    private boolean hasResponse;

    /** Whether all wanted filters have been sent or refused. */
    private boolean isComplete;

    /** The smallest size of {@link #held} since the server's last count. */
    private int minHeld;

    private long retryNanos;
    private volatile @Nullable FilterSet possible;
    private volatile String warning = "";

    /** The consumer gets the filters that the server has removed. */
    RemoteSubscriptions(Server server, Set<String> held, Consumer<List<String>> onRemoved) {
        this.server = server;
        this.held = new HashSet<>(held);
        this.onRemoved = onRemoved;
        this.minHeld = held.size();
    }

    /** All filters that the session may have; null before the first call of {@link #reconcile}. */
    @Nullable
    FilterSet possible() {
        return possible;
    }

    /** Names a filter that the server refuses; empty if there is none. */
    String warning() {
        return warning;
    }

    /** Whether requests have to wait for a response. */
    synchronized boolean isBusy() {
        return inFlight.size() >= MAX_IN_FLIGHT;
    }

    /** Sends the requests that are due, and returns whether no filter is left to be sent. It is cheap if nothing has changed. */
    @SuppressWarnings("ReferenceEquality")
    synchronized boolean reconcile(FilterSet interest, long nowNanos) {
        boolean retries = !refused.isEmpty() && nowNanos - retryNanos >= 0;
        if (isBusy() || (interest == wanted && !hasResponse && !retries)) {
            return interest == wanted && isComplete;
        }
        wanted = interest;
        hasResponse = false;
        retryNanos = retries || refused.isEmpty() ? nowNanos + RETRY_NANOS : retryNanos;
        refused.keySet().retainAll(interest.filters());
        warning = refused.entrySet().stream()
                .findFirst()
                .map(each -> describe(each.getKey(), each.getValue()))
                .orElse("");

        // before a request is sent, since its retained messages may come at once
        Set<String> all = new HashSet<>(held);
        all.addAll(interest.filters());
        inFlight.values().forEach(all::addAll);
        possible = new FilterSet(all);

        isComplete = subscribeMissing(interest, retries);
        unsubscribeObsolete(interest);
        return isComplete;
    }

    private static String describe(String filter, int code) {
        ReasonCode reason = ReasonCode.of(code);
        return "cannot subscribe to " + filter + " on the server: " + (reason == null ? "code " + code : reason.text());
    }

    private boolean subscribeMissing(FilterSet interest, boolean retries) {
        List<String> missing = interest.filters().stream()
                .filter(filter -> !requested.contains(filter) && (retries || !refused.containsKey(filter)))
                .sorted(Comparator.comparing(held::contains))
                .toList();
        FilterSet present = missing.isEmpty() ? FilterSet.EMPTY : new FilterSet(held);
        return send(missing, (packetId, filters) -> {
            requested.addAll(filters);
            Set<String> covered = new HashSet<>(filters);
            covered.removeIf(filter -> held.contains(filter) || !present.covers(filter));
            server.subscribe(packetId, filters, covered);
        });
    }

    /** Packet identifiers are left only if all missing filters have been sent. A wider filter may still be refused, though. */
    private void unsubscribeObsolete(FilterSet interest) {
        FilterSet unconfirmed = new FilterSet(interest.filters().stream()
                .filter(filter -> !held.contains(filter))
                .toList());
        List<String> obsolete = held.stream()
                .filter(filter -> !interest.filters().contains(filter) && !unconfirmed.covers(filter))
                .toList();
        send(obsolete, (packetId, filters) -> {
            filters.forEach(this::forget);

            server.unsubscribe(packetId, filters);
        });
    }

    /** Returns whether the packet identifiers sufficed. */
    private boolean send(List<String> filters, BiConsumer<Integer, List<String>> request) {
        int next = 0;
        for (int i = 0; i < SessionHandler.PACKET_IDS && next < filters.size(); i++) {
            int packetId = SessionHandler.FIRST_PACKET_ID + i;
            if (!inFlight.containsKey(packetId)) {
                List<String> packet = new ArrayList<>();
                for (int chars = 0; chars < PACKET_CHARS && next < filters.size(); next++) {
                    packet.add(filters.get(next));
                    chars += filters.get(next).length();
                }
                inFlight.put(packetId, packet);
                request.accept(packetId, packet);
            }
        }
        return next == filters.size();
    }

    synchronized void subscribed(int packetId, List<Integer> codes) {
        List<String> filters = answer(packetId);
        for (int i = 0; i < filters.size(); i++) {
            String filter = filters.get(i);
            int code = i < codes.size() ? codes.get(i) & 0xFF : ReasonCode.UNSPECIFIED_ERROR.value();
            if (code >= ReasonCode.UNSPECIFIED_ERROR.value()) {
                forget(filter);
                refused.put(filter, code);
            } else if (requested.contains(filter)) {
                held.add(filter);
                refused.remove(filter);
            }
        }
    }

    private void forget(String filter) {
        held.remove(filter);
        requested.remove(filter);
        minHeld = Math.min(minHeld, held.size());
    }

    /** Subscribes to everything again if the session has lost a subscription, which a change of the access rules does without notice. */
    synchronized void counted(int subscriptions) {
        if (subscriptions < minHeld) {
            requested.clear();
            hasResponse = true;
        }
        minHeld = held.size();
    }

    synchronized void unsubscribed(int packetId) {
        onRemoved.accept(answer(packetId));
    }

    private List<String> answer(int packetId) {
        hasResponse = true;
        List<String> filters = inFlight.remove(packetId);
        return filters == null ? List.of() : filters;
    }
}
