package org.rmqtt.transport.listener;

import io.netty.channel.EventLoop;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.rmqtt.api.connection.ConnectionGate;
import org.rmqtt.api.overload.FairSlots;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The queues in which the handshakes of one listener take turns. A busy node slows these down and keeps accepting, because one client
 * could fill the kernel's accept queue for all others. Thread-safe.
 */
final class HandshakeLimits {
    private static final Logger LOG = LoggerFactory.getLogger(Acceptor.class);
    private static final long NOTICE_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long MAX_QUEUED_BYTES = Runtime.getRuntime().maxMemory() / 16;

    private final String listener;
    private final ConnectionGate gate;
    private final FairSlots slots;
    private final Map<EventLoop, HandshakePacer> pacers = new ConcurrentHashMap<>();
    private final AtomicLong noticeNanos = new AtomicLong(System.nanoTime() - NOTICE_NANOS);
    private final Executor logExecutor;

    /** Logs on {@code logExecutor}, because the slots ask under their lock whether the node is busy. */
    HandshakeLimits(ListenerSettings settings, ConnectionGate gate, Executor logExecutor) {
        this.listener = settings.name();
        this.gate = gate;
        this.logExecutor = logExecutor;
        this.slots =
                new FairSlots(settings.limits().maxHandshaking(), MAX_QUEUED_BYTES, this::isBusy, System::nanoTime);
    }

    /** A connection holds one from its complete CONNECT to its CONNACK, and never while the broker waits for the client. */
    FairSlots slots() {
        return slots;
    }

    HandshakePacer pacer(EventLoop loop) {
        return pacers.computeIfAbsent(
                loop,
                absent -> new HandshakePacer(
                        task -> {
                            // unlike an ordinary task, a timer runs only after the loop has polled for I/O again
                            Future<?> unused = loop.schedule(task, 0, TimeUnit.NANOSECONDS);
                        },
                        this::isBusy,
                        gate.throttleReporter()));
    }

    private boolean isBusy(int handshakes) {
        if (!gate.isBusy(handshakes)) {
            return false;
        }
        long now = System.nanoTime();
        long last = noticeNanos.get();
        if (now - last >= NOTICE_NANOS && noticeNanos.compareAndSet(last, now)) {
            logExecutor.execute(() ->
                    LOG.info("Listener {} is slowing down new connections: the node is busy (node.busy)", listener));
        }
        return true;
    }
}
