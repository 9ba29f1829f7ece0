package org.rmqtt.core.client;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Keeps the messages of a client in their order while one of them has to wait: a QoS 2 message is routed when its packet identifier
 * is kept. Confined to the session's loop.
 */
final class PublishOrder {
    /** With so many that wait the client is held. */
    private static final int MOST = 1024;

    private final ClientConnection client;
    private final Deque<Place> places = new ArrayDeque<>(0);

    /** One commit may release all places at once, so their work is bounded too. */
    private long pendingSteps;

    private boolean isHeld;

    /** One message; run when it may be routed. */
    final class Place implements Runnable {
        private final Runnable route;
        private final long steps;
        private boolean isReady;

        private Place(Runnable route, long steps) {
            this.steps = steps;
            this.route = route;
        }

        @Override
        public void run() {
            isReady = true;
            proceed();
        }
    }

    PublishOrder(ClientConnection client) {
        this.client = client;
    }

    boolean isEmpty() {
        return places.isEmpty();
    }

    /** Adds a message behind those that wait; {@code route} is run when it and all before it may be routed. */
    Place add(Runnable route, long steps) {
        Place place = new Place(route, steps);
        pendingSteps += steps;
        places.add(place);
        if ((places.size() >= MOST || hasFullRound()) && !isHeld) {
            isHeld = true;
            client.hold(Hold.COPIES);
        }
        return place;
    }

    private void proceed() {
        // where the session has gone the client brings them all again: one from here would overtake those before it
        while (!places.isEmpty() && places.peek().isReady && !client.session().isEnded()) {
            Place next = places.poll();
            pendingSteps -= next.steps;
            next.route.run();
        }
        if (isHeld && places.size() < MOST / 2 && !hasFullRound()) {
            isHeld = false;
            client.release(Hold.COPIES);
        }
    }

    private boolean hasFullRound() {
        return pendingSteps >= client.context().delivery().budget().roundSteps();
    }
}
