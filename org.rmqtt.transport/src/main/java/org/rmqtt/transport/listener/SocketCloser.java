package org.rmqtt.transport.listener;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.nio.AbstractNioChannel;
import io.netty.util.concurrent.Promise;
import java.nio.channels.SelectableChannel;
import java.util.concurrent.TimeUnit;

/** Closes a listening socket so that its address can be bound again. */
final class SocketCloser {
    /** For a loop that stops before it has released the socket. */
    private static final long RELEASE_SECONDS = 5;

    private SocketCloser() {}

    /** Blocks; not for a loop. */
    static void close(Channel channel) {
        channel.close().awaitUninterruptibly();
        if (channel instanceof AbstractNioChannel nio && !channel.eventLoop().isShuttingDown()) {
            EventLoop loop = channel.eventLoop();
            Promise<Boolean> released = loop.newPromise();
            loop.execute(() -> awaitRelease(nio.unsafe().ch(), loop, released));
            released.awaitUninterruptibly(RELEASE_SECONDS, TimeUnit.SECONDS);
        }
    }

    /** The JDK keeps a closed socket open until its selector next selects. A scheduled task runs in a later turn of the loop. */
    private static void awaitRelease(SelectableChannel socket, EventLoop loop, Promise<Boolean> released) {
        if (socket.isRegistered()) {
            var unused = loop.schedule(() -> awaitRelease(socket, loop, released), 0, TimeUnit.NANOSECONDS);
        } else {
            released.setSuccess(true);
        }
    }
}
