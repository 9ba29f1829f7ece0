package org.rmqtt.core.client;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Keeps the messages of a client in their order while one of them has to wait: a QoS 2 message is routed when its packet identifier
 * is kept. Confined to the session's loop.
 */
final class PublishOrder {
    /** With so many that wait the client is not read. */
    private static final int MOST = 1024;

    private final ClientConnection client;
    private final Deque<Place> places = new ArrayDeque<>(0);
    private boolean isHeld;

    /** One message; run when it may be routed. */
    final class Place implements Runnable {
        private final Runnable route;
        private boolean isReady;

        private Place(Runnable route) {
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
    Place add(Runnable route) {
        Place place = new Place(route);
        places.add(place);
        if (places.size() >= MOST && !isHeld) {
            isHeld = true;
            client.hold(Hold.COPIES);
        }
        return place;
    }

    private void proceed() {
        // where the session has gone the client brings them all again: one from here would overtake those before it
        while (!places.isEmpty() && places.peek().isReady && !client.session().isEnded()) {
            places.poll().route.run();
        }
        if (isHeld && places.size() < MOST / 2) {
            isHeld = false;
            client.release(Hold.COPIES);
        }
    }
}
