package org.rmqtt.itest.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The traffic: in each tenant, publishers with QoS 1 and 2, a subscriber, an offline session and a shared group. One tenant also has the consumers of a work queue. */
final class Fleet implements AutoCloseable {
    final List<Publisher> publishers = new ArrayList<>();
    final List<Subscriber> subscribers = new ArrayList<>();
    /** Subscribes on the remote broker. */
    final Subscriber remote;

    /** Those subscribers that read the work queue. */
    final List<Subscriber> consumers = new ArrayList<>();

    private final List<Subscriber> sleepers = new ArrayList<>();
    private final Set<String> processed = ConcurrentHashMap.newKeySet();
    private final Callable<Socket> consumerDialer;
    private int consumersAdded;
    private volatile Predicate<Node> isBalanced = node -> true;

    Fleet(Site site) {
        Callable<Socket> roundRobin = roundRobin(site);
        consumerDialer = roundRobin(site);
        for (String tenant : Production.TENANTS) {
            Set<String> group = ConcurrentHashMap.newKeySet();
            for (int i = 1; i <= 2; i++) {
                publishers.add(new Publisher(tenant, i, roundRobin));
                subscribers.add(new Subscriber(tenant, "worker" + i, "$share/workers/data/#", 2, group, roundRobin));
            }
            subscribers.add(new Subscriber(tenant, "reader", "data/#", 2, ConcurrentHashMap.newKeySet(), roundRobin));
            sleepers.add(new Subscriber(tenant, "sleeper", "data/#", 2, ConcurrentHashMap.newKeySet(), roundRobin));
        }
        subscribers.addAll(sleepers);
        remote = new Subscriber(
                "acme",
                "remote",
                "data/#",
                1,
                ConcurrentHashMap.newKeySet(),
                () -> new Socket(site.containers.address(Site.REMOTE_BROKER), 1883));
    }

    /** Sets the nodes to which the load balancer sends devices. */
    void balanceOver(Predicate<Node> nodes) {
        isBalanced = nodes;
    }

    private Callable<Socket> roundRobin(Site site) {
        AtomicInteger next = new AtomicInteger();
        return () -> {
            List<Node> nodes =
                    List.copyOf(site.nodes).stream().filter(isBalanced).toList();
            return nodes.get(next.getAndIncrement() % nodes.size()).dial();
        };
    }

    /** Connects a consumer with a new client id to the next node. */
    void addConsumer() {
        Subscriber consumer =
                new Subscriber("acme", "consumer" + ++consumersAdded, "$queue/jobs", 1, processed, consumerDialer);
        consumers.add(consumer);
        subscribers.add(consumer);
        consumer.start();
        until(consumer + " has subscribed", consumer::isSubscribed);
    }

    void removeConsumer(Subscriber consumer) {
        consumer.close();
        consumers.remove(consumer);
        subscribers.remove(consumer);
    }

    /** The clients of the deployment. */
    List<Device> devices() {
        return Stream.<Device>concat(publishers.stream(), subscribers.stream()).toList();
    }

    private Stream<Subscriber> receivers() {
        return Stream.concat(subscribers.stream(), Stream.of(remote));
    }

    void start() {
        receivers().filter(receiver -> !consumers.contains(receiver)).forEach(Device::start);
        until("all have subscribed", () -> receivers().allMatch(Subscriber::isSubscribed));
        sleepers.forEach(sleeper -> sleeper.setEnabled(false));
        publishers.forEach(Device::start);
    }

    /** Connects or disconnects all devices but the offline ones. */
    void setOnline(boolean isOnline) {
        devices().stream().filter(device -> !sleepers.contains(device)).forEach(device -> device.setEnabled(isOnline));
    }

    /** Waits until each offline session has queued messages. */
    void awaitBacklog() {
        for (Publisher publisher : publishers) {
            int count = publisher.acknowledged() + 3;
            until(publisher + " gets acknowledgements", () -> publisher.acknowledged() >= count);
        }
    }

    /** Each publisher makes progress, and all that it has had acknowledged arrives, also in the offline sessions. */
    void checkDelivery() {
        sleepers.forEach(sleeper -> sleeper.setEnabled(true));
        Map<Publisher, Integer> targets = publishers.stream()
                .collect(Collectors.toMap(publisher -> publisher, publisher -> publisher.acknowledged() + 1));
        targets.forEach((publisher, count) -> {
            until(publisher + " gets an acknowledgement", () -> publisher.acknowledged() >= count);
            receivers()
                    .filter(subscriber -> subscriber.tenant.equals(publisher.tenant))
                    .forEach(subscriber -> until(
                            subscriber + " lacks no acknowledged message",
                            () -> IntStream.range(0, count)
                                    .mapToObj(publisher::payload)
                                    .filter(payload -> !subscriber.received.contains(payload))
                                    .limit(10)
                                    .toList(),
                            List::isEmpty));
        });
        sleepers.forEach(sleeper -> sleeper.setEnabled(false));
        assertThat(Stream.concat(devices().stream(), Stream.of(remote)).flatMap(device -> device.violations.stream()))
                .isEmpty();
    }

    @Override
    public void close() {
        devices().forEach(Device::close);
        remote.close();
    }
}
