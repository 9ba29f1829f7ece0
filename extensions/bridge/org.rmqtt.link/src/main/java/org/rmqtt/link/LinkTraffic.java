package org.rmqtt.link;

import java.util.concurrent.atomic.LongAdder;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.plugin.Interception;

/** Counts the messages of one accepted link on this node, retransmissions included. It is the last stage of its connections. Thread-safe. */
final class LinkTraffic implements LinkStage {

    private final LongAdder sent = new LongAdder();
    private final LongAdder received = new LongAdder();

    @Override
    public Interception onPublish(Message message) {
        return count(message, received);
    }

    @Override
    public Interception onDeliver(Message message) {
        return count(message, sent);
    }

    private static Interception count(Message message, LongAdder counter) {
        if (!message.topic().startsWith(LinkIds.PREFIX)) {
            counter.increment();
        }
        return Interception.PROCEED;
    }

    long sent() {
        return sent.sum();
    }

    long received() {
        return received.sum();
    }
}
