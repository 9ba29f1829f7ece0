package org.rmqtt.link.retained;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.rmqtt.api.link.FilterSet;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.link.RetainedState;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.Origin;

/** Two sites' comparisons, and the queues and connections between them. */
final class ModelLink {
    final End hub;
    final End site;

    /** Of frames and messages, in both directions. */
    long bytes;

    int repairs;

    /** False if a side runs a release whose stamps have only times. */
    boolean hasCausality = true;

    private final String id;

    /** One side, with its outgoing queue. */
    final class End implements RetainedState.Queue {
        final ModelSite broker;

        /** What the other side subscribes to. */
        final Set<String> filters = new TreeSet<>();

        final Deque<Message> queue = new ArrayDeque<>();
        FilterSet in = new FilterSet(Set.of("#"));
        FilterSet out = in;
        Predicate<String> readable = topic -> true;
        Consumer<String> onNewFilter = filter -> {};

        private final Deque<Message> inFlight = new ArrayDeque<>();
        private final Deque<byte[]> frames = new ArrayDeque<>();
        private Comparison comparison;
        private long dropped;

        End(ModelSite broker) {
            this.broker = broker;
            broker.ends.put(id, this);
        }

        End other() {
            return this == hub ? site : hub;
        }

        private long offset() {
            return hub.broker.nowMillis() - broker.nowMillis();
        }

        void offer(Message message) {
            if (new FilterSet(filters).covers(message.topic())) {
                queue.add(message);
            }
        }

        /** The other side gets a subscriber. */
        void subscribe(String filter) {
            if (filters.add(filter)) {
                onNewFilter.accept(filter);
            }
        }

        /** It loses the last one, and discards its copies. */
        void unsubscribe(String filter) {
            filters.remove(filter);
            List<RetainedState.Entry> copies = new ArrayList<>();
            other().broker.list(filter, copies::add);
            other().broker.listDeletions(filter, copies::add);
            copies.removeIf(copy -> !copy.link().equals(id) || new FilterSet(filters).covers(copy.topic()));
            other().broker.discard(copies);
        }

        void dropNewest() {
            dropped += queue.pollLast() == null ? 0 : 1;
        }

        private void connect() {
            Side side = new Side(id, in, out, topic -> topic, topic -> topic);
            comparison = new Comparison(broker, side, id, 1, frame -> frames.add(frame.encode()), () -> {});
        }

        /** What was sent in the last turn arrives, and more is sent. */
        void turn(long nanos, int maxMessages) {
            if (comparison == null) {
                return;
            }
            for (byte[] frame; (frame = frames.poll()) != null; ) {
                bytes += frame.length;
                other().comparison.receive(frame);
            }
            for (Message message; (message = inFlight.poll()) != null; ) {
                bytes += message.topic().length() + message.payload().length;
                other().receive(message);
            }
            for (int i = 0; i < maxMessages && !queue.isEmpty(); i++) {
                Message head = queue.remove();
                if (comparison.sends(head, head.topic())) {
                    inFlight.add(Stamps.outgoing(head, head.topic(), id, broker, offset(), hasCausality));
                }
            }
            comparison.step(nanos);
        }

        private void receive(Message sent) {
            Message message = new Message(
                    sent.topic(),
                    sent.payload(),
                    sent.qos(),
                    sent.retain(),
                    sent.properties(),
                    new Origin(Origin.Kind.BRIDGE, 1, id, null, null),
                    broker.nowMillis());
            if (new FilterSet(other().filters).covers(message.topic())) {
                broker.arrive(Stamps.incoming(message, offset()));
            }
        }

        @Override
        public View view() {
            return new View(queue.size(), 1000, dropped, readable);
        }

        @Override
        public List<String> filters() {
            return List.copyOf(filters);
        }

        @Override
        public void add(Message message) {
            repairs++;
            queue.add(message);
        }

        @Override
        public void close() {
            comparison = null;
            onNewFilter = filter -> {};
            inFlight.clear();
            frames.clear();
        }
    }

    ModelLink(String name, ModelSite hub, ModelSite site) {
        this.id = LinkIds.PREFIX + name;
        this.hub = new End(hub);
        this.site = new End(site);
    }

    List<End> ends() {
        return List.of(hub, site);
    }

    boolean isConnected() {
        return hub.comparison != null;
    }

    void connect() {
        cut();
        ends().forEach(End::connect);
    }

    /** Loses all that is in flight. */
    void cut() {
        ends().forEach(End::close);
    }
}
