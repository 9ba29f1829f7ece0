package org.rmqtt.link;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.concurrent.atomic.AtomicLong;
import org.rmqtt.api.link.LinkConnection;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.plugin.Interception;

/** Receives the requests of an {@link InterestBarrier} on a control connection. The payload of each is the log index that it waits for. */
final class InterestRequests implements LinkStage {

    private final LinkContext context;
    private final String controlId;

    /** The latest request that the plug-in's thread has not seen. */
    private final AtomicLong pending = new AtomicLong(NewFilters.NONE);

    InterestRequests(LinkContext context, String controlId) {
        this.context = context;
        this.controlId = controlId;
    }

    @Override
    public Interception onPublish(Message message) {
        if (!message.topic().equals(Announcement.TOPIC)) {
            return Interception.PROCEED;
        }
        if (pending.getAndSet(InterestStamps.parse(new String(message.payload(), UTF_8))) == NewFilters.NONE) {
            context.thread()
                    .execute(() ->
                            context.filters().demand(controlId, pending.getAndSet(NewFilters.NONE), System.nanoTime()));
        }
        return LinkConnection.CONSUMED;
    }
}
