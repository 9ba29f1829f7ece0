package org.rmqtt.itest.compare;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.rmqtt.itest.compare.Workload.Link;
import org.rmqtt.itest.compare.Workload.Transport;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.itest.fixture.Peer.Delivery;
import org.rmqtt.itest.fixture.Props;

/** One workload on one broker. Its topics and client ids are its own, so that trials can share a broker. The first failed client ends it. */
final class Trial {
    private static final int KEEP_ALIVE_SECONDS = 60;

    /** Ends a trial whose clients are all blocked in writes, which have no timeout. */
    private static final int TIMEOUT_SECONDS = 300;

    final Workload workload;
    final Tolerance tolerance;
    final Outcome outcome = new Outcome();
    private final Broker broker;
    private final String prefix;
    private final ExecutorService threads;
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final List<Future<?>> background = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> end = new CompletableFuture<>();
    private Connection willWatcher;

    /** What clients do. */
    interface Script {
        void run(Trial trial) throws Exception;
    }

    Trial(Workload workload, Tolerance tolerance, Broker broker, ExecutorService threads) {
        this.workload = workload;
        this.tolerance = tolerance;
        this.broker = broker;
        this.threads = threads;
        prefix = broker.nextPrefix();
    }

    Outcome run(Script script) throws IOException, InterruptedException {
        long start = System.nanoTime();
        Future<?> main = submit(trial -> runWatched(script));
        try {
            end.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            outcome.failed(Outcome.Defect.STALLS, "not finished after " + TIMEOUT_SECONDS + " s");
        } catch (ExecutionException e) {
            recordFailure(e.getCause());
        } finally {
            main.cancel(true);
            for (Socket socket : sockets) {
                socket.close();
            }
        }
        outcome.took(Duration.ofNanos(System.nanoTime() - start));
        return outcome;
    }

    private void recordFailure(Throwable cause) {
        // Peer reports a refused CONNECT as an AssertionError
        if (!(cause instanceof IOException || cause instanceof AssertionError)) {
            throw new IllegalStateException("The script of " + workload + " has failed", cause);
        }
        outcome.failed(
                cause instanceof SocketTimeoutException ? Outcome.Defect.STALLS : Outcome.Defect.DISCONNECTS,
                cause.toString());
    }

    private void runWatched(Script script) throws Exception {
        willWatcher = open(Transport.TCP, Link.FAST, Peer.of(workload.level(), prefix + "-wills"), TIMEOUT_SECONDS);
        willWatcher.subscribe(willTopic(), 1);
        script.run(this);
        for (Future<?> client : background) {
            client.get();
        }
        willWatcher.publish(willTopic(), 1, "");
        while (!willWatcher.take().text().isEmpty()) {
            outcome.willReceived();
        }
        willWatcher.disconnect();
        end.complete(null);
    }

    private Future<?> submit(Script script) {
        return threads.submit(() -> {
            try {
                script.run(this);
            } catch (Exception | AssertionError e) {
                end.completeExceptionally(e);
            }
        });
    }

    /** Runs another client at the same time. */
    void spawn(Script script) {
        background.add(submit(script));
    }

    String topic(String name) {
        return prefix + "/" + name;
    }

    String dataTopic() {
        return topic("d");
    }

    String willTopic() {
        return topic("will");
    }

    /** Connects over the workload's transport and link. */
    Connection connect(String name) throws IOException {
        return connect(name, KEEP_ALIVE_SECONDS, Props.none());
    }

    Connection connect(String name, int keepAliveSeconds, Props properties) throws IOException {
        return open(workload.transport(), workload.link(), setup(name, properties), keepAliveSeconds);
    }

    /** Connects over plain TCP, like a service next to the broker. */
    Connection connectLocally(String name) throws IOException {
        return open(Transport.TCP, Link.FAST, setup(name, Props.none()), KEEP_ALIVE_SECONDS);
    }

    private Peer.Setup setup(String name, Props properties) {
        Peer.Setup setup =
                Peer.of(workload.level(), prefix + "-" + name).props(properties).will(willTopic(), name, 1, false);
        return workload.isPersistent() ? setup.resume() : setup;
    }

    private Connection open(Transport transport, Link link, Peer.Setup setup, int keepAliveSeconds) throws IOException {
        Socket tcp = new Socket(InetAddress.getLoopbackAddress(), broker.port(transport, link));
        sockets.add(tcp);
        return new Connection(
                tcp,
                transport == Transport.TLS ? broker.secure(tcp) : tcp,
                broker.withCredentials(setup),
                workload.level(),
                keepAliveSeconds);
    }

    /** Closes without DISCONNECT, and waits for the will. */
    void crash(Connection client) throws IOException {
        outcome.expectWill();
        client.close();
        willWatcher.take();
        outcome.willReceived();
    }

    /** Publishes numbered messages as fast as the broker allows, and disconnects. */
    void publishAll(Connection publisher, String topic, int count) throws IOException {
        for (int number = 0; number < count; number++) {
            publisher.publish(topic, workload.qos(), workload.payload(number));
        }
        publisher.disconnect();
    }

    void count(Delivery message) {
        outcome.received(numberOf(message));
    }

    static int numberOf(Delivery message) {
        return Integer.parseInt(message.text().trim());
    }

    /** Counts the missing messages and any duplicates behind them, and disconnects. */
    void consumeRest(Connection consumer) throws IOException {
        while (outcome.missing() > 0) {
            count(consumer.take());
        }
        consumer.roundTrip();
        while (consumer.buffered() > 0) {
            count(consumer.take());
        }
        consumer.disconnect();
    }
}
