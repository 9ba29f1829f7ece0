package org.rmqtt.bridge;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.rmqtt.api.feed.Feed;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.expression.Variables;

/**
 * The messages of a bridge between its feed and the answer of the other side; the window of the feed bounds them. Confined
 * to the thread of the bridge but for {@link #offer} and the loads.
 */
final class Outlet {
    private final Site site;
    private final List<Route> routes;
    private final Queue<Feed.Batch> offered = new ConcurrentLinkedQueue<>();
    private final Deque<Load> loads = new ArrayDeque<>();
    private final Deque<Parcel> unsent = new ArrayDeque<>();
    private final long maxAgeMillis;
    private volatile boolean hasAnswer;

    /** The parcels of one batch, which is acknowledged when all are settled. */
    final class Load {
        private final Feed.Batch batch;
        private final List<Parcel> parcels = new ArrayList<>();
        private volatile int open;

        private Load(Feed.Batch batch) {
            this.batch = batch;
        }

        Trail trail() {
            return site.trail();
        }

        void settle(Parcel parcel, Meters.Count as) {
            boolean isLast;
            synchronized (this) {
                if (parcel.isAnswered) {
                    return;
                }
                parcel.isAnswered = true;
                isLast = --open == 0;
            }
            site.meters().add(as, 1);
            if (!hasAnswer) {
                hasAnswer = true;
            }
            if (isLast) {
                site.meters().waited(parcel.message().createdMillis());
                batch.acknowledge();
            }
        }

        void refuse(Parcel parcel, String why) {
            site.inlet().deadLetter(parcel.published, why).thenRun(() -> settle(parcel, Meters.Count.REFUSED));
        }

        private synchronized List<Parcel> unanswered() {
            return parcels.stream().filter(parcel -> !parcel.isAnswered).toList();
        }
    }

    Outlet(Site site, List<Route> routes, Duration maxAge) {
        this.maxAgeMillis = maxAge.toMillis();
        this.site = site;
        this.routes = routes;
    }

    void offer(Feed.Batch batch) {
        offered.add(batch);
        site.wake();
    }

    /** Forgets what is done; tells whether anything was under way that is not wanted any more. */
    boolean sweep() {
        offered.removeIf(Feed.Batch::isWithdrawn);
        loads.removeIf(load -> load.open == 0);
        return loads.removeIf(load -> load.batch.isWithdrawn());
    }

    boolean isEmpty() {
        return loads.isEmpty() && offered.isEmpty();
    }

    /** Whether an answer has come since the last call. */
    boolean takeAnswer() {
        boolean had = hasAnswer;
        hasAnswer = false;
        return had;
    }

    /** Sends what the link takes. */
    void send(Link link) throws Exception {
        for (int left = offered.size(); left > 0; left--) {
            unpack(offered.remove());
        }
        long now = System.currentTimeMillis();
        Inlet inlet = site.inlet();
        while (!unsent.isEmpty() && !inlet.hasFailed() && send(link, unsent.element(), now)) {
            unsent.remove();
        }
        link.flush();
    }

    private boolean send(Link link, Parcel parcel, long now) throws Exception {
        if (!parcel.wasSent && isOld(parcel, now)) {
            parcel.load.settle(parcel, Meters.Count.DROPPED);
            return true;
        }
        if (parcel.failure != null) {
            parcel.refused(parcel.failure);
            return true;
        }
        try {
            if (!link.send(parcel)) {
                return false;
            }
        } catch (IllegalArgumentException e) {
            parcel.refused(Words.of(e));
        }
        if (parcel.wasSent) {
            site.meters().add(Meters.Count.REPEATED, 1);
        }
        parcel.wasSent = true;
        return true;
    }

    /** A retained message is a state, and only its own expiry ends it. */
    private boolean isOld(Parcel parcel, long now) {
        Message message = parcel.message();
        return message.isExpired(now) || !message.retain() && now - message.createdMillis() > maxAgeMillis;
    }

    private void unpack(Feed.Batch batch) {
        Load load = new Load(batch);
        boolean takesBridged = !routes.isEmpty() && site.settings().flag("forward_bridged");
        List<Message> messages = batch.messages();
        for (int place = 0; place < messages.size(); place++) {
            Message message = messages.get(place);
            if (site.trail().hasPassed(message) || !takesBridged && BridgeOrigin.marks(message.origin())) {
                site.meters().add(Meters.Count.LOOPED, 1);
                continue;
            }
            if (!route(load, place, message)) {
                // its entry has gone while it waited
                site.meters().add(Meters.Count.DROPPED, 1);
            }
        }
        load.open = load.parcels.size();
        if (load.open == 0) {
            batch.acknowledge();
        } else {
            loads.add(load);
            unsent.addAll(load.parcels);
        }
    }

    /** Adds a parcel for each entry that accepts a message; returns whether any topic filter matches. */
    private boolean route(Load load, int place, Message message) {
        boolean isMatched = false;
        Variables variables = null;
        for (int i = 0; i < routes.size(); i++) {
            Route route = routes.get(i);
            if (!Topics.matches(route.filter(), message.topic())) {
                continue;
            }
            isMatched = true;
            Parcel parcel = new Parcel(load, place, message, i, route);
            if (route.mapping() != Mapping.NONE) {
                variables = variables == null ? Mapping.variables(message) : variables;
                if (!parcel.map(variables)) {
                    site.meters().add(Meters.Count.FILTERED, 1);
                    continue;
                }
            }
            load.parcels.add(parcel);
        }
        return isMatched;
    }

    /** The parcels that a message would become. They must not be settled. */
    List<Parcel> preview(Message message) {
        Load load = new Load(null);
        route(load, 0, message);
        return load.parcels;
    }

    /**
     * The link is closed: what has no answer goes again, and what has one is not to come again.
     *
     * @param isNewLink whether what the link has noted is of no use
     */
    void rewind(boolean isNewLink) {
        unsent.clear();
        for (Load load : loads) {
            List<Parcel> left = load.unanswered();
            if (!left.isEmpty()) {
                load.batch.acknowledge(left.get(0).place);
            }
            unsent.addAll(left);
        }
        if (isNewLink) {
            unsent.forEach(parcel -> parcel.note(null));
        }
    }
}
