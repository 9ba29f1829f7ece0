package org.rmqtt.mosquitto;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import org.rmqtt.wire.MessageProto;
import org.rmqtt.wire.PropertiesProto;
import org.rmqtt.wire.UserPropertyProto;

/** The database of Mosquitto's persist-sqlite plug-in, schema 1. Mosquitto cannot convert it back to a {@code mosquitto.db}. */
final class SqlitePersistence extends Persistence {
    private static final String MESSAGES = "base_msgs";

    private final SqliteFile file;
    private final Map<Long, SqliteFile.Cell> messages = new HashMap<>();
    private long schema;
    private long wills;

    SqlitePersistence(Path path) throws IOException {
        super(path);
        Path log = Path.of(path.toRealPath() + "-wal");
        if (Files.exists(log) && Files.size(log) > 0) {
            throw new IOException("the latest changes are in " + log + "; stop Mosquitto and repeat this command."
                    + " If Mosquitto has crashed, first run: sqlite3 " + path + " 'PRAGMA wal_checkpoint(TRUNCATE)'");
        }
        file = new SqliteFile(path);
        try {
            scan();
        } catch (IOException e) {
            file.close();
            throw e;
        }
    }

    private void scan() throws IOException {
        try {
            file.readSchema();
            checkVersion();
            file.scan(MESSAGES, (cell, row) -> messages.put(message(row).id(), cell));
            file.scan("retains", (cell, row) -> retained.add(row.number("store_id")));
            // Mosquitto writes the interval as a signed 32-bit number
            file.scan(
                    "clients",
                    (cell, row) -> addClient(
                            row.text("client_id"),
                            row.number("session_expiry_time"),
                            row.number("session_expiry_interval") & 0xFFFF_FFFFL));
            file.scan("subscriptions", (cell, row) -> subscription(row));
            file.scan("client_msgs", (cell, row) -> delivery(row));
            if (file.hasTable("wills")) {
                file.scan("wills", (cell, row) -> wills++);
            }
        } catch (BufferUnderflowException | IndexOutOfBoundsException e) {
            throw new IOException(path + " is damaged: a row is truncated", e);
        } catch (IllegalArgumentException e) {
            throw new IOException(path + " is damaged: " + e.getMessage(), e);
        }
    }

    private void checkVersion() throws IOException {
        if (file.hasTable("version_info")) {
            file.scan("version_info", (cell, row) -> {
                if (row.text("component").equals("database_schema")) {
                    schema = row.number("major");
                }
            });
        }
        if (schema != 1) {
            throw new IOException(path + " does not have schema 1 of Mosquitto's persist-sqlite plug-in");
        }
    }

    private void subscription(SqliteRow row) {
        int options = (int) row.number("subscription_options");
        addSubscription(row.text("client_id"), row.text("topic"), StoredMessage.qos(options & 3), options, (int)
                row.number("subscription_identifier"));
    }

    private void delivery(SqliteRow row) {
        addDelivery(
                row.text("client_id"),
                new Delivery(
                        row.number("store_id"),
                        (int) row.number("mid") & 0xFFFF,
                        StoredMessage.qos(row.number("qos")),
                        row.number("retain") != 0,
                        State.of(row.number("direction") == 0, (int) row.number("state"), row.number("dup") != 0),
                        (int) row.number("subscription_identifier") & 0x0FFF_FFFF));
    }

    private static StoredMessage message(SqliteRow row) {
        String username = row.text("source_username");
        MessageProto content = MessageProto.newBuilder()
                .setQos(StoredMessage.qos(row.number("qos")))
                .setRetain(row.number("retain") != 0)
                .setOrigin(StoredMessage.origin(row.text("source_id"), username.isEmpty() ? null : username))
                .setTopic(StoredMessage.topic(row.text("topic")))
                .setPayload(ByteString.copyFrom(row.bytes("payload")))
                .setProperties(properties(row.text("properties")))
                .build();
        return new StoredMessage(
                row.number("store_id"),
                row.number("expiry_time"),
                (int) row.number("source_port"),
                !row.isNumber("source_id") && !row.isNumber("source_username"),
                content);
    }

    private static PropertiesProto properties(String json) {
        PropertiesProto.Builder properties = PropertiesProto.newBuilder();
        try {
            for (JsonElement each :
                    JsonParser.parseString(json.isEmpty() ? "[]" : json).getAsJsonArray()) {
                addProperty(properties, each.getAsJsonObject());
            }
        } catch (JsonParseException | IllegalStateException e) {
            throw new IllegalArgumentException("invalid properties", e);
        }
        return properties.build();
    }

    private static void addProperty(PropertiesProto.Builder properties, JsonObject property) {
        String value = member(property, "value");
        switch (member(property, "identifier")) {
            case "payload-format-indicator" -> properties.setPayloadIsUtf8(value.equals("1"));
            case "message-expiry-interval" -> {
                // the column expiry_time has it
            }
            case "content-type" -> properties.setContentType(value);
            case "response-topic" -> properties.setResponseTopic(value);
            case "correlation-data" ->
                properties.setCorrelationData(ByteString.copyFrom(HexFormat.of().parseHex(value)));
            case "user-property" ->
                properties.addUser(UserPropertyProto.newBuilder()
                        .setName(member(property, "name"))
                        .setValue(value));
            default -> throw new IllegalArgumentException("unknown property");
        }
    }

    private static String member(JsonObject property, String name) {
        if (property.get(name) instanceof JsonPrimitive value) {
            return value.getAsString();
        }
        throw new IllegalArgumentException("a property has no " + name);
    }

    @Override
    void report(Output output) {
        super.report(output);
        if (wills > 0) {
            output.omissions.add(path + " has " + wills + " will messages, which will not be published");
        }
    }

    @Override
    boolean has(long messageId) {
        return messages.containsKey(messageId);
    }

    @Override
    StoredMessage message(long messageId) throws IOException {
        try {
            StoredMessage message = message(file.row(MESSAGES, Objects.requireNonNull(messages.get(messageId))));
            if (message.id() != messageId) {
                throw new IOException(path + " has changed during the import");
            }
            return message;
        } catch (BufferUnderflowException | IndexOutOfBoundsException | IllegalArgumentException e) {
            throw new IOException(path + " has changed during the import", e);
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
