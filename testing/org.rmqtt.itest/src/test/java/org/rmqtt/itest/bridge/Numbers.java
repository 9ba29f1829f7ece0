package org.rmqtt.itest.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.rmqtt.itest.fixture.Client;

/** Numbered messages of four clients. */
final class Numbers {
    private static final int CLIENTS = 4;

    interface Step {
        void run() throws Exception;
    }

    private Numbers() {}

    static List<String> texts(int from, int to) {
        return IntStream.range(from, to).mapToObj(Integer::toString).toList();
    }

    static String client(String text) {
        return "c" + Integer.parseInt(text) % CLIENTS;
    }

    /** Publishes some until all are acknowledged, and does something when half of them are. */
    static void publish(int port, String topic, int qos, List<String> texts, Step halfway) throws Exception {
        Map<String, Client> clients = new HashMap<>();
        try {
            for (int i = 0; i < CLIENTS; i++) {
                clients.put("c" + i, Client.onceTaken("c" + i, port));
            }
            List<CompletableFuture<?>> sent = new ArrayList<>();
            for (String text : texts) {
                sent.add(clients.get(client(text)).send(topic + "/" + client(text), text, qos, false));
                if (sent.size() == texts.size() * 2 / 3) {
                    sent.get(texts.size() / 2).get(2, TimeUnit.MINUTES);
                    halfway.run();
                }
            }
            CompletableFuture.allOf(sent.toArray(CompletableFuture[]::new)).get(2, TimeUnit.MINUTES);
        } finally {
            clients.values().forEach(Client::close);
        }
    }

    /** Leaves a session that collects a topic. */
    static void collect(int port, String topic) throws Exception {
        try (Client client = Client.durable("of-" + topic, port)) {
            client.subscribe(topic + "/#", 2);
        }
    }

    /** What that has, once there are so many different ones. */
    static List<String> collected(int port, String topic, int count) throws Exception {
        try (Client client = Client.durable("of-" + topic, port)) {
            return read(count, () -> List.of(client.next().replaceFirst(".*=", "")));
        }
    }

    static List<String> read(int count, Callable<List<String>> more) throws Exception {
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
        List<String> all = new ArrayList<>();
        Set<String> missing = new LinkedHashSet<>(texts(0, count));
        try {
            while (!missing.isEmpty()) {
                assertThat(deadline - System.nanoTime())
                        .as("the time that is left")
                        .isPositive();
                more.call().forEach(text -> {
                    all.add(text);
                    missing.remove(text);
                });
            }
        } catch (AssertionError e) {
            throw new AssertionError(
                    missing.size() + " are missing: "
                            + missing.stream().limit(20).toList(),
                    e);
        }
        return all;
    }

    /** Checks that each has come first in the order of its client; gives those that have come again. */
    static List<Integer> repeats(List<String> all) {
        Map<String, Integer> next = new HashMap<>();
        List<Integer> again = new ArrayList<>();
        for (String text : all) {
            int number = Integer.parseInt(text);
            int expected = next.getOrDefault(client(text), number % CLIENTS);
            assertThat(number).as("the next of %s", client(text)).isLessThanOrEqualTo(expected);
            if (number < expected) {
                again.add(number);
            } else {
                next.put(client(text), number + CLIENTS);
            }
        }
        return again;
    }
}
