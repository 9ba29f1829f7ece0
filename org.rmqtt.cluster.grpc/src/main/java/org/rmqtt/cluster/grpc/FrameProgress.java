package org.rmqtt.cluster.grpc;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import java.util.concurrent.TimeUnit;

/** Reports the progress of an inbound frame that takes long to arrive. Confined to the event loop of its connection. */
final class FrameProgress extends ServerStreamTracer {
    /** The tracer of the current call. */
    static final Context.Key<FrameProgress> CURRENT = Context.key("rmqtt-frame-progress");

    static final ServerStreamTracer.Factory FACTORY = new ServerStreamTracer.Factory() {
        @Override
        public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
            return new FrameProgress();
        }
    };

    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private Runnable listener = () -> {};
    private long reportedNanos;

    void listen(Runnable newListener) {
        listener = newListener;
    }

    @Override
    public Context filterContext(Context context) {
        return context.withValue(CURRENT, this);
    }

    @Override
    public void inboundMessage(int number) {
        reportedNanos = System.nanoTime();
    }

    @Override
    public void inboundWireSize(long bytes) {
        long now = System.nanoTime();
        if (now - reportedNanos >= INTERVAL_NANOS) {
            reportedNanos = now;
            listener.run();
        }
    }
}
