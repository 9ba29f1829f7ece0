package org.rmqtt.bench.load;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.channels.Selector;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jetbrains.annotations.Nullable;

/**
 * The persistent clients of one node, as a process, because one process may not have enough file descriptors for all nodes. It reads
 * one {@link Step} per line, and answers with a line when that step is complete. Single-threaded.
 */
public final class FailoverLoad {
    private static final int SETUP_WINDOW = 128;
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(180);

    /** What the load can be told to do. */
    public enum Step {
        /** Connects and subscribes each client. */
        SET_UP,
        /** Waits until each client has received the next message to {@link CrowdLoad#EVERYBODY}. */
        RECEIVE,
        /** Reconnects all clients at once to the other nodes, and answers with the number of retries. */
        RECONNECT
    }

    private record Retry(Client client, long dueNanos) {}

    private final Selector selector = Selector.open();
    private final List<Integer> ports;
    private final List<Client> clients = new ArrayList<>();
    private final Queue<Retry> retries = new ArrayDeque<>();
    private final BitSet reached = new BitSet();
    private boolean isReconnecting;
    private int responses;
    private int retried;
    private long nextMessage;

    private FailoverLoad(int count, List<Integer> ports) throws IOException {
        this.ports = ports;
        for (int i = 0; i < count; i++) {
            clients.add(new Client(i));
        }
    }

    /** The arguments are the number of clients, the port of their node, and the ports of the other nodes. */
    public static void main(String[] args) throws IOException {
        FailoverLoad load = new FailoverLoad(
                Integer.parseInt(args[0]),
                Stream.of(args).skip(1).map(Integer::valueOf).toList());
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            switch (Step.valueOf(line)) {
                case SET_UP -> load.setUp();
                case RECEIVE -> load.receive();
                case RECONNECT -> load.reconnect();
            }
            System.out.println(load.retried);
        }
    }

    private void setUp() throws IOException {
        for (Client client : clients) {
            client.connect(ports.get(0));
            await("CONNACK", () -> responses > client.index - SETUP_WINDOW);
        }
        await("CONNACK", () -> responses == clients.size());
        responses = 0;
        for (Client client : clients) {
            client.subscribe();
            await("SUBACK", () -> responses > client.index - SETUP_WINDOW);
        }
        await("SUBACK", () -> responses == clients.size());
    }

    private void receive() throws IOException {
        await("a message", () -> reached.nextClearBit(0) == clients.size());
        reached.clear();
        nextMessage++;
    }

    private void reconnect() throws IOException {
        isReconnecting = true;
        responses = 0;
        for (Client client : clients) {
            client.close();
        }
        for (Client client : clients) {
            LoadConnection.turn(selector, 0);
            client.reconnect();
        }
        await("CONNACK", () -> responses == clients.size());
        isReconnecting = false;
    }

    private void await(String what, BooleanSupplier condition) throws IOException {
        long start = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - start > TIMEOUT_NANOS) {
                throw new IOException("timeout waiting for %s: %d responses and %d messages for %d clients"
                        .formatted(what, responses, reached.cardinality(), clients.size()));
            }
            if (!retries.isEmpty() && retries.element().dueNanos() - System.nanoTime() <= 0) {
                retries.remove().client().reconnect();
                LoadConnection.turn(selector, 0);
            } else {
                LoadConnection.turn(selector, 20);
            }
        }
    }

    private final class Client implements LoadEvents {
        private final int index;
        private @Nullable LoadConnection connection;
        private boolean isAccepted;

        Client(int index) {
            this.index = index;
        }

        void connect(int port) throws IOException {
            isAccepted = false;
            String id = "failover-" + ports.get(0) + "-" + index;
            connection =
                    new LoadConnection(this, selector, Endpoint.loopback(port).address(), id, null, 1, false);
        }

        void reconnect() throws IOException {
            try {
                connect(ports.get(1 + index % (ports.size() - 1)));
            } catch (IOException e) {
                retryLater();
            }
        }

        private void retryLater() throws IOException {
            close();
            retried++;
            retries.add(new Retry(this, System.nanoTime() + RETRY_NANOS));
        }

        void subscribe() throws IOException {
            Objects.requireNonNull(connection).subscribe(CrowdLoad.filters(ports.get(0), index), 1);
        }

        void close() throws IOException {
            if (connection != null) {
                connection.close();
                connection = null;
            }
        }

        @Override
        public void connected(LoadConnection from, int returnCode) {
            if (returnCode != 0) {
                // The broker closes the connection next [MQTT3-3.2.2-5].
                return;
            }
            if (isReconnecting && !from.isSessionPresent()) {
                throw new IllegalStateException("the session of client " + index + " was lost");
            }
            isAccepted = true;
            responses++;
        }

        @Override
        public void failed(LoadConnection from, IOException cause) throws IOException {
            if (isAccepted || !isReconnecting) {
                throw cause;
            }
            retryLater();
        }

        @Override
        public void subscribed(LoadConnection from) {
            responses++;
        }

        /** The payload numbers the messages, so that a redelivery of the previous one does not count. */
        @Override
        public void received(long number) {
            if (number == nextMessage) {
                reached.set(index);
            }
        }

        @Override
        public void acknowledged() {
            throw new IllegalStateException("unexpected PUBACK");
        }
    }
}
