package org.rmqtt.queue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.rmqtt.api.lease.WorkQueue;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;

/** The real dispatcher between a list of messages and model consumers, in simulated time. */
final class ModelQueue {
    private static final Origin ORIGIN = new Origin(Origin.Kind.CUSTOM, 1, "publisher", null, null);

    final QueueDefinition definition;
    final Dispatcher dispatcher;
    final List<Item> items = new ArrayList<>();
    final List<ModelConsumer> consumers = new ArrayList<>();

    /** Whether all consumers fail on every message. */
    boolean isOutage;

    int attempts;

    private final Ticks ticks = new Ticks();
    private final RandomGenerator random;
    private final Map<String, Item> lastOfTopic = new HashMap<>();
    private int leased;
    private int finished;

    final class Item implements WorkQueue.Lease {
        final int index = items.size();
        final boolean isBad;
        int attempts;
        boolean isProcessed;
        boolean isDeadLetter;
        boolean isFinished;
        long finishedSeconds;

        private final Message message;
        private final Item predecessor;

        private Item(String topic, boolean isBad) {
            this.isBad = isBad;
            this.message = new Message(topic, new byte[0], QoS.AT_LEAST_ONCE, false, MessageProperties.NONE, ORIGIN, 0);
            this.predecessor = lastOfTopic.put(topic, this);
        }

        @Override
        public Message message() {
            return message;
        }

        @Override
        public void acknowledge() {
            if (isFinished || isProcessed == isDeadLetter) {
                throw new AssertionError(this + " is lost, or deleted twice");
            }
            isFinished = true;
            finishedSeconds = seconds();
            finished++;
        }

        @Override
        public boolean isWithdrawn() {
            return false;
        }

        @Override
        public String toString() {
            return (isBad ? "bad" : "good") + " message " + index + " after " + attempts + " attempts";
        }
    }

    ModelQueue(RandomGenerator random, Map<String, ?> keys) {
        Map<String, Object> properties = new HashMap<>(Map.of("queues.0.name", "jobs", "queues.0.topic_filter", "#"));
        keys.forEach((key, value) -> properties.put("queues.0." + key, value));
        this.random = random;
        this.definition = QueueDefinition.read(properties).get(0);
        this.dispatcher =
                new Dispatcher(definition, ticks, random, new QueueCounters(), (job, reason) -> deadLetter(job));
    }

    private void deadLetter(Job job) {
        ((Item) job.lease).isDeadLetter = true;
        dispatcher.complete(job);
    }

    void addConsumer(ModelConsumer.Kind kind, ModelConsumer.Failure failure, int window) {
        consumers.add(new ModelConsumer(this, kind, failure, window, random));
    }

    void publish(String topic, boolean isBad) {
        items.add(new Item(topic, isBad));
    }

    void attempted(Item item) {
        if (definition.isOrdered() && item.predecessor != null && !item.predecessor.isFinished) {
            throw new AssertionError(item + " has overtaken " + item.predecessor);
        }
        item.attempts++;
        attempts++;
    }

    long seconds() {
        return ticks.now() / Ticks.PER_SECOND;
    }

    List<Item> good() {
        return items.stream().filter(item -> !item.isBad).toList();
    }

    List<Integer> deadLetters() {
        return items.stream()
                .filter(item -> item.isDeadLetter)
                .map(item -> item.index)
                .toList();
    }

    boolean isEmpty() {
        return finished == items.size();
    }

    void run(int seconds) {
        for (long i = 0; i < seconds * Ticks.PER_SECOND; i++) {
            ticks.advance();
            dispatcher.tick(ticks.now() * Ticks.MILLIS);
            for (ModelConsumer consumer : consumers) {
                consumer.tick(ticks.now());
                while (leased < items.size() && leased - finished < dispatcher.wantedLeases()) {
                    dispatcher.add(items.get(leased++));
                }
                dispatcher.dispatch(assignment -> consumers.forEach(each -> each.receive(assignment)));
            }
        }
    }
}
