package org.rmqtt.web.hook;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import java.util.LinkedHashMap;
import java.util.Map;
import org.rmqtt.api.event.BrokerEvent;
import org.rmqtt.api.event.EventFields;
import org.rmqtt.api.operation.Alarm;

/** The objects that are sent. */
final class EventJson {
    private static final Gson GSON = new GsonBuilder().disableHtmlEscaping().create();

    private EventJson() {}

    static String of(long nodeId, HookRule rule, BrokerEvent event) {
        Map<String, Object> shown = new LinkedHashMap<>();
        shown.put("action", rule.action());
        shown.putAll(EventFields.of(nodeId, event));
        if (rule.event() == HookEvent.CLIENT_CONNACK && event instanceof BrokerEvent.ClientConnected connected) {
            shown.put("conn_ack", connected.client().version().isV5() ? "Success" : "Connection Accepted");
        }
        shown.put("time", EventFields.time(event));
        return GSON.toJson(shown);
    }

    static String of(long nodeId, HookRule rule, Alarm alarm) {
        Map<String, Object> shown = new LinkedHashMap<>();
        shown.put("action", rule.action());
        shown.put("node", nodeId);
        shown.put("kind", alarm.kind());
        shown.put("subject", alarm.subject());
        shown.put("text", alarm.text());
        shown.put("help", "docs/guides/troubleshooting.md#" + alarm.kind());
        shown.put("raised_at", alarm.sinceMillis());
        shown.put("time", EventFields.time(alarm.untilMillis() != 0 ? alarm.untilMillis() : alarm.sinceMillis()));
        return GSON.toJson(shown);
    }
}
