package org.rmqtt.core.session;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Consumes the queue of a session that has no connection. */
public final class QueuedPayloads {
    private QueuedPayloads() {}

    /** Removes all queued messages, as if the client had acknowledged them; on the session's loop. */
    public static CompletableFuture<List<String>> take(Session session) {
        CompletableFuture<List<String>> taken = new CompletableFuture<>();
        ClientQueue queue = session.outbound().queue();
        queue.bringBack(fits -> {
            assertThat(fits).as("the queue fits into memory").isTrue();
            List<String> payloads = new ArrayList<>();
            while (queue.peek() != null) {
                Queued next = queue.take();
                payloads.add(new String(next.message().payload(), UTF_8));
                next.settle();
                SharedCopies.settled(session, next.share());
            }
            taken.complete(payloads);
        });
        return taken;
    }

    /** How many queued messages are in memory. */
    public static int inMemory(Session session) {
        return session.outbound().queue().inMemory();
    }

    /** The packet identifier of the session's next message; on the session's loop. */
    public static int nextPacketId(Session session) {
        return session.outbound().inflightMessages().nextPacketId();
    }
}
