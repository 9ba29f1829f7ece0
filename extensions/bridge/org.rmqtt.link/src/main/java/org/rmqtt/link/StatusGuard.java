package org.rmqtt.link;

import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.link.LinkConnection;
import org.rmqtt.api.link.LinkStatus;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.plugin.Interception;

/** Discards what a link for {@code $SYS/#} brings for the status topics. Both sides use the same topic, each for its own view. */
final class StatusGuard implements LinkStage, DialerStage {
    @Override
    public Interception onPublish(Message message) {
        return isStatus(message) ? LinkConnection.CONSUMED : Interception.PROCEED;
    }

    @Override
    public @Nullable Message incoming(Message message) {
        return isStatus(message) ? null : message;
    }

    private static boolean isStatus(Message message) {
        return message.topic().startsWith(LinkStatus.PREFIX);
    }
}
