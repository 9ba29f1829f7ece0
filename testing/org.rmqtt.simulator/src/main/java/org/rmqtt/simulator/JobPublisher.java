package org.rmqtt.simulator;

import java.util.List;
import java.util.stream.Stream;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.simulator.kernel.Dice;
import org.rmqtt.simulator.world.Publication;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimClient.Published;
import org.rmqtt.simulator.world.SimCluster;

/** Publishes numbered jobs to one topic, through any node that accepts it. */
final class JobPublisher {
    /** A hundred jobs fill the smallest memory budget. */
    private static final int MAX_PAYLOAD = 4000;

    private static final int MAX_PAUSE_MILLIS = 1500;

    private final SimCluster cluster;
    private final Dice dice;
    private final String topic;
    private final List<QoS> levels;
    private final SimClient client;
    private final Reconnector reconnector;
    private long expirySeconds = MessageProperties.NO_EXPIRY;
    private int jobs;
    private boolean isActive;

    JobPublisher(SimCluster cluster, Dice dice, String topic, List<QoS> levels) {
        this.cluster = cluster;
        this.dice = dice;
        this.topic = topic;
        this.levels = levels;
        this.client = new SimClient(cluster, topic + "-source", false).withMqtt5(16);
        this.reconnector = new Reconnector(cluster, dice, client);
    }

    /** Gives every second job a Message Expiry Interval. */
    void setExpiry(long seconds) {
        expirySeconds = seconds;
    }

    /** The client stays connected from now on. */
    void connect() {
        reconnector.start();
    }

    /** Connects, publishes jobs, and waits for their acknowledgements. */
    void fill(int count) {
        connect();
        publish(count);
        cluster.await("the jobs for " + topic + " are acknowledged", client::isQuiet);
    }

    /** Publishes a job now and then, until {@link #stop}. */
    void start() {
        isActive = true;
        trickle();
    }

    private void trickle() {
        if (isActive) {
            publish(1);
            cluster.scheduler().afterMillis(dice.between(1, MAX_PAUSE_MILLIS), this::trickle);
        }
    }

    void stop() {
        isActive = false;
    }

    /** The client stays offline from now on. */
    void disconnect() {
        reconnector.stop();
    }

    void publish(int count) {
        for (int i = 0; i < count; i++) {
            long expiry = ++jobs % 2 == 0 ? expirySeconds : MessageProperties.NO_EXPIRY;
            client.publish(new Published(
                    topic, topic + " " + jobs + ".", dice.pick(levels), false, dice.below(MAX_PAYLOAD), expiry));
        }
    }

    SimClient client() {
        return client;
    }

    Stream<Publication> acknowledged() {
        return client.publications().stream().filter(Publication::isAcknowledged);
    }

    static String describe(Publication job) {
        return "'%s', which node %d acknowledged at %d ms"
                .formatted(job.message().text(), job.acknowledgingNode(), job.acknowledgedMillis());
    }
}
