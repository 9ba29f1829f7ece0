package org.rmqtt.core.retain;

import java.util.ArrayList;
import java.util.List;
import org.rmqtt.api.mqtt.Message;

/** Reads what a node retains, for tests. */
public final class RetainedContent {
    private RetainedContent() {}

    /** The messages that a filter matches. */
    public static List<Message> select(RetainedMessages retained, String filter, long nowMillis) {
        List<Message> found = new ArrayList<>();
        retained.reader()
                .forEachBlocking(RetainedPage.of(retained, filter, nowMillis, 0, Integer.MAX_VALUE), found::add);
        return found;
    }

    /** What a full push would send; all messages must be in memory. */
    public static List<RetainedReplica.Copy> copies(RetainedMessages retained) {
        return retained.replica().topics().stream()
                .map(topic -> retained.replica().copy(topic, null))
                .toList();
    }
}
