package org.rmqtt.flapping;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.LongAdder;
import org.rmqtt.api.access.Ban;
import org.rmqtt.api.access.FlappingBans;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.event.EventFields;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.time.BrokerTime;

/** Publishes RMQTT's announcements of bans. Thread-safe; nothing blocks. */
final class Announcer {
    private static final int MAX_IN_FLIGHT = 256;

    private final BrokerRuntime runtime;
    private final Semaphore inFlight = new Semaphore(MAX_IN_FLIGHT);
    private final LongAdder dropped = new LongAdder();

    Announcer(BrokerRuntime runtime) {
        this.runtime = runtime;
    }

    void banned(Table settings, Rule rule, Ban ban, ClientInfo client) {
        JsonObject json = attempt("banned", ban, client);
        json.addProperty("count", rule.maxCount());
        json.addProperty("window_time_secs", rule.window().toSeconds());
        json.addProperty("ban_time_secs", rule.banTime().toSeconds());
        json.addProperty("banned_at", time(ban.untilMillis() - rule.banTime().toMillis()));
        json.addProperty("banned_until", time(ban.untilMillis()));
        publish(settings, "sys_topic", json);
    }

    private static String time(long brokerMillis) {
        return EventFields.time(BrokerTime.toSystem(brokerMillis));
    }

    void refused(Table settings, Ban ban, ClientInfo client, long timeMillis) {
        if (settings.flag("notify_on_every_refusal")) {
            JsonObject json = attempt("refused", ban, client);
            json.addProperty("time", time(timeMillis));
            publish(settings, "sys_topic", json);
        }
    }

    void lifted(Table settings, FlappingBans.Entry entry) {
        if (settings.flag("notify_on_unban")) {
            JsonObject json = event("unbanned", entry.ban());
            json.addProperty("reason", "manual");
            json.addProperty("count", entry.attempts());
            json.addProperty("clientid", entry.lastClientId());
            json.addProperty("ipaddress", entry.lastAddress());
            json.addProperty("banned_at", time(entry.sinceMillis()));
            json.addProperty("banned_until", time(entry.ban().untilMillis()));
            json.addProperty("unbanned_at", time(BrokerTime.millis()));
            publish(settings, "sys_topic_unban", json);
        }
    }

    long dropped() {
        return dropped.sum();
    }

    private JsonObject event(String name, Ban ban) {
        JsonObject json = new JsonObject();
        json.addProperty("node", runtime.nodeId());
        json.addProperty("event", name);
        json.addProperty("dimension", FlappingBans.dimension(ban.kind()));
        json.addProperty("key", ban.value());
        return json;
    }

    private JsonObject attempt(String name, Ban ban, ClientInfo client) {
        JsonObject json = event(name, ban);
        json.addProperty("clientid", client.clientId());
        json.addProperty("username", client.username());
        json.addProperty("ipaddress", BanReasons.address(client));
        json.addProperty("listener_id", client.connection().local().getPort());
        json.addProperty("proto_ver", client.version().level());
        return json;
    }

    private void publish(Table settings, String topicKey, JsonObject payload) {
        String topic = settings.text(topicKey).replace("{node}", Long.toString(runtime.nodeId()));
        if (!settings.flag("notify_sys_topic") || topic.isEmpty()) {
            return;
        }
        long expiry = settings.duration("message_expiry_interval").toSeconds();
        Message message = new Message(
                topic,
                payload.toString().getBytes(UTF_8),
                QoS.of(settings.number("sys_topic_qos")),
                false,
                MessageProperties.NONE.withExpiry(expiry == 0 ? MessageProperties.NO_EXPIRY : expiry),
                new Origin(Origin.Kind.SYSTEM, runtime.nodeId(), "system", null, null),
                BrokerTime.millis());
        if (!inFlight.tryAcquire()) {
            dropped.increment();
            return;
        }
        runtime.publish(message).whenComplete((hasSubscribers, failure) -> {
            inFlight.release();
            dropped.add(failure == null ? 0 : 1);
        });
    }
}
