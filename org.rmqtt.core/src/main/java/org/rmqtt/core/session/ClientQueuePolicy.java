package org.rmqtt.core.session;

import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.feed.WhenFull;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.plugin.Hooks;
import org.rmqtt.core.routing.Share;

/** The queue of an MQTT client follows the broker's settings and its tenant's quota. Confined to the session's loop. */
final class ClientQueuePolicy implements QueuePolicy {
    private final Session session;
    private final boolean isSiteLink;

    ClientQueuePolicy(Session session) {
        this.session = session;
        this.isSiteLink = session.kind().isSiteLink();
    }

    @Override
    public boolean wants(Message message, @Nullable Share share) {
        return !isSiteLink || !LinkIds.hasCrossed(message.origin());
    }

    @Override
    public @Nullable Message shown(Message message) {
        Message seen = session.shown(message);
        if (seen == null) {
            return null;
        }
        Hooks hooks = session.context().services().hooks();
        if (!hooks.deliveryInterceptors().isEmpty()
                && !(isSiteLink && seen.topic().startsWith(LinkIds.PREFIX))) {
            seen = hooks.interceptDelivery(session.localClient(), seen);
        }
        return isSiteLink && seen != null ? session.connection().shownToLink(seen) : seen;
    }

    @Override
    public boolean queuesQos0Offline() {
        return session.context().services().registry().storesQos0();
    }

    @Override
    public WhenFull whenFull() {
        return session.context().services().registry().whenFull();
    }

    @Override
    public double usage() {
        // QoS 0 messages block no publisher
        int messages = session.outbound().queue().acknowledgedSize();
        QueueCapacity capacity = session.outbound().capacity();
        long maxBytes = capacity.maxBytes();
        double bytes = maxBytes == 0 ? 0 : (double) session.outbound().queue().storedBytes() / maxBytes;
        return messages == 0
                ? 0
                : Math.max((double) messages / capacity.maxMessages(), Math.max(bytes, capacity.quotaUsage()));
    }

    @Override
    public boolean redirectsWhenFull() {
        return true;
    }
}
