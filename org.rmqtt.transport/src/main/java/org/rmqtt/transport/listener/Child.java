package org.rmqtt.transport.listener;

import io.netty.channel.Channel;
import io.netty.util.concurrent.Future;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.packet.Disconnect;
import org.rmqtt.transport.connection.NettyConnection;
import org.rmqtt.transport.tls.ClientTrust;

/**
 * One accepted channel, from the moment of accept until it is closed: its part in the listener's counts and the time
 * within which its CONNECT must be accepted.
 */
final class Child {
    private final Channel channel;
    private final Admission admission;
    private final Duration timeout;
    private volatile NettyConnection connection;
    private volatile boolean isNegotiated;
    private volatile List<ClientTrust.Serial> certificates = List.of();
    private Consumer<String> refused;
    private Future<?> timer;
    private HalfOpenConnections.Entry halfOpen;

    Child(Channel channel, Admission admission, Duration timeout) {
        this.channel = channel;
        this.admission = admission;
        this.timeout = timeout;
        admission.add(this);
        channel.closeFuture().addListener(closed -> onClosed());
    }

    /**
     * On the channel's loop, before anything is read.
     *
     * @param log gets the reason if the client is too late
     */
    void start(Consumer<String> log) {
        refused = log;
        timer = channel.eventLoop()
                .schedule(() -> onCurrentLoop(this::expire), timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Counts the connection as half-open for this address, instead of the previous one. On the channel's loop. */
    void setAddress(InetAddress address) {
        leaveHalfOpen();
        if (channel.isOpen()) {
            halfOpen = admission.halfOpen().add(address, System.nanoTime(), this::evictLater);
        }
    }

    private void leaveHalfOpen() {
        if (halfOpen != null) {
            halfOpen.remove();
            halfOpen = null;
        }
    }

    /** Closes the connection to make room, unless it has had its CONNACK by then; from any thread. */
    void evictLater() {
        channel.eventLoop().execute(() -> onCurrentLoop(this::evict));
    }

    private void evict() {
        if (!isNegotiated && channel.isOpen()) {
            admission.turnedAway();
            refused.accept("the listener is full, and this connection has not completed its handshake");
            closeNow();
        }
    }

    /** The stages before MQTT are over. */
    void become(NettyConnection opened) {
        connection = opened;
    }

    /** The CONNECT has been accepted. */
    void onNegotiated() {
        if (!isNegotiated) {
            isNegotiated = true;
            timer.cancel(false);
            leaveHalfOpen();
        }
    }

    /** The client was let in by these certificates. */
    void dependsOn(List<ClientTrust.Serial> path) {
        certificates = path;
    }

    /** Disconnects the client if one of them is revoked, and says so; from any thread. */
    boolean closeIfRevoked(ClientTrust trust) {
        boolean isRevoked = trust.isRevoked(certificates);
        if (isRevoked) {
            close(ReasonCode.NOT_AUTHORIZED);
        }
        return isRevoked;
    }

    /** The listener is going away; from any thread. */
    void shutDown() {
        close(ReasonCode.SERVER_SHUTTING_DOWN);
    }

    private void close(ReasonCode reason) {
        NettyConnection opened = connection;
        if (opened == null) {
            channel.close();
        } else {
            onLoop(opened, () -> opened.close(isNegotiated ? new Disconnect(reason) : null));
        }
    }

    /** Closes the channel, whoever else would want to say goodbye or waits for the client; from any thread. */
    void abort() {
        NettyConnection opened = connection;
        if (opened == null) {
            channel.eventLoop().execute(this::closeNow);
        } else {
            onLoop(opened, this::closeNow);
        }
    }

    private void closeNow() {
        if (channel.isOpen()) {
            channel.pipeline().firstContext().close();
        }
    }

    /** Runs a task on the loop of a connection, which may move while the task waits. */
    private static void onLoop(NettyConnection opened, Runnable task) {
        opened.loop().execute(() -> {
            if (opened.loop().isInside()) {
                task.run();
            } else {
                onLoop(opened, task);
            }
        });
    }

    /** Waits until the channel is closed, at most that long; never on a loop. */
    void awaitClosed(long nanos) {
        if (channel.closeFuture().awaitUninterruptibly(nanos, TimeUnit.NANOSECONDS)) {
            // what follows from it runs on the loop, before this
            channel.eventLoop().submit(() -> {}).awaitUninterruptibly(nanos, TimeUnit.NANOSECONDS);
        }
    }

    private void onCurrentLoop(Runnable task) {
        NettyConnection opened = connection;
        if (opened == null) {
            task.run();
        } else {
            // the connection may have moved to another loop, while this task stayed
            onLoop(opened, task);
        }
    }

    private void expire() {
        if (isNegotiated || !channel.isOpen()) {
            return;
        }
        refused.accept("handshake timeout: no CONNECT was accepted within " + timeout.toMillis() + " ms");
        if (connection == null) {
            closeNow();
        } else {
            connection.closeOnHandshakeTimeout();
        }
    }

    private void onClosed() {
        if (timer != null) {
            timer.cancel(false);
        }
        if (!isNegotiated) {
            isNegotiated = true;
            leaveHalfOpen();
        }
        admission.left(this);
    }
}
