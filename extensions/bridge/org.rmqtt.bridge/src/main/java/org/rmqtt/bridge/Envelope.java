package org.rmqtt.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Base64;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.UserProperty;
import org.rmqtt.api.time.BrokerTime;

/** A message as one object of JSON. */
final class Envelope {
    private Envelope() {}

    static byte[] of(Parcel parcel) {
        Message message = parcel.message();
        JsonObject json = new JsonObject();
        json.addProperty("id", parcel.id());
        json.addProperty("topic", parcel.topic());
        json.addProperty("qos", message.qos().value());
        json.addProperty("retain", message.retain());
        json.addProperty("ts", BrokerTime.toSystem(message.createdMillis()));
        json.addProperty("node", message.origin().nodeId());
        json.addProperty("clientid", message.origin().clientId());
        json.addProperty("username", message.origin().username());
        Labels.properties(message, message.properties().contentType(), json::addProperty);
        JsonArray users = new JsonArray();
        for (UserProperty user : message.properties().userProperties()) {
            JsonArray pair = new JsonArray();
            pair.add(user.name());
            pair.add(user.value());
            users.add(pair);
        }
        json.add("user_properties", users);
        try {
            json.addProperty(
                    "payload",
                    UTF_8.newDecoder()
                            .decode(ByteBuffer.wrap(message.payload()))
                            .toString());
            json.addProperty("encoding", "plain");
        } catch (CharacterCodingException e) {
            json.addProperty("payload", Base64.getEncoder().encodeToString(message.payload()));
            json.addProperty("encoding", "base64");
        }
        return json.toString().getBytes(UTF_8);
    }
}
