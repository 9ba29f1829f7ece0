package org.rmqtt.session.storage.tool;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;
import java.util.Set;
import org.rmqtt.wire.KeptProto;
import org.rmqtt.wire.MessageProto;

/**
 * Records of the journal as JSON and back, by the names of {@code kept.proto}. Bytes are in base64; those that are a message of their
 * own are an object. A record that would not come back as it was, because a later release has written it, is left as bytes.
 */
final class RecordJson {
    /** The number of a record. */
    static final String NUMBER = "number";

    /** A record of which this release does not know all. */
    static final String BYTES = "bytes";

    /** Fields of bytes that are a {@link MessageProto}. */
    private static final Set<String> MESSAGES = Set.of(
            "org.rmqtt.wire.KeptProto.retained",
            "org.rmqtt.wire.KeptProto.message",
            "org.rmqtt.wire.KeptDelayedProto.message",
            "org.rmqtt.wire.KeptEntryProto.content");

    /** The field of bytes that is a {@link KeptProto}: the record of an inbox inside its envelope. */
    private static final String INBOX_RECORD = "org.rmqtt.wire.KeptCopyProto.record";

    /** What programs that take numbers for floating point can still tell apart. */
    private static final long MOST_EXACT = 1L << 53;

    private RecordJson() {}

    static JsonObject toJson(long number, byte[] record) {
        JsonObject line = new JsonObject();
        line.addProperty(NUMBER, number);
        try {
            JsonObject fields = toJson(KeptProto.parseFrom(record));
            if (fields.size() == 1 && Arrays.equals(record, parse(fields).toByteArray())) {
                fields.entrySet().forEach(field -> line.add(field.getKey(), field.getValue()));
                return line;
            }
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            // of another release
        }
        line.addProperty(BYTES, base64(record));
        return line;
    }

    /**
     * The record of a line.
     *
     * @throws IllegalArgumentException if this release does not know it; the message names the place
     */
    static byte[] toRecord(JsonObject line) {
        JsonObject fields = line.deepCopy();
        fields.remove(NUMBER);
        if (fields.size() != 1) {
            throw new IllegalArgumentException("expected a number and one record, but found " + line.keySet());
        }
        return fields.has(BYTES)
                ? bytes(fields.get(BYTES), BYTES).toByteArray()
                : parse(fields).toByteArray();
    }

    private static Message parse(JsonObject fields) {
        return parse(fields, KeptProto.newBuilder(), "");
    }

    // ---- to JSON

    private static JsonObject toJson(Message message) throws InvalidProtocolBufferException {
        JsonObject json = new JsonObject();
        for (Map.Entry<FieldDescriptor, Object> each : message.getAllFields().entrySet()) {
            FieldDescriptor field = each.getKey();
            if (field.isRepeated()) {
                JsonArray all = new JsonArray();
                for (Object one : (Iterable<?>) each.getValue()) {
                    all.add(toJson(field, one));
                }
                json.add(field.getName(), all);
            } else {
                json.add(field.getName(), toJson(field, each.getValue()));
            }
        }
        return json;
    }

    private static JsonElement toJson(FieldDescriptor field, Object value) throws InvalidProtocolBufferException {
        if (MESSAGES.contains(field.getFullName())) {
            return toJson(MessageProto.parseFrom((ByteString) value));
        } else if (INBOX_RECORD.equals(field.getFullName())) {
            KeptProto record = KeptProto.parseFrom((ByteString) value);
            if (record.hasCopy()) {
                throw new IllegalArgumentException("envelopes must not be nested");
            }
            return toJson(record);
        } else if (value instanceof Message message) {
            return toJson(message);
        } else if (value instanceof ByteString bytes) {
            return new JsonPrimitive(base64(bytes.toByteArray()));
        } else if (value instanceof Long number && Math.abs(number) > MOST_EXACT) {
            return new JsonPrimitive(number.toString());
        } else if (value instanceof Number number) {
            return new JsonPrimitive(number);
        } else if (value instanceof Boolean flag) {
            return new JsonPrimitive(flag);
        }
        return new JsonPrimitive((String) value);
    }

    private static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }

    // ---- from JSON

    private static Message parse(JsonObject json, Message.Builder target, String path) {
        for (Map.Entry<String, JsonElement> each : json.entrySet()) {
            String place = path + each.getKey();
            FieldDescriptor field = target.getDescriptorForType().findFieldByName(each.getKey());
            if (field == null) {
                throw new IllegalArgumentException("unknown field " + place);
            }
            if (field.isRepeated()) {
                if (!each.getValue().isJsonArray()) {
                    throw new IllegalArgumentException(place + " is not a list");
                }
                for (JsonElement one : each.getValue().getAsJsonArray()) {
                    target.addRepeatedField(field, value(field, one, target, place));
                }
            } else {
                target.setField(field, value(field, each.getValue(), target, place));
            }
        }
        return target.build();
    }

    private static Object value(FieldDescriptor field, JsonElement json, Message.Builder target, String place) {
        if (MESSAGES.contains(field.getFullName())) {
            return parse(object(json, place), MessageProto.newBuilder(), place + ".")
                    .toByteString();
        }
        // release b10a2f72 exported it in base64
        if (INBOX_RECORD.equals(field.getFullName()) && json.isJsonObject()) {
            return parse(json.getAsJsonObject(), KeptProto.newBuilder(), place + ".")
                    .toByteString();
        }
        return switch (field.getJavaType()) {
            case MESSAGE -> parse(object(json, place), target.newBuilderForField(field), place + ".");
            case BYTE_STRING -> bytes(json, place);
            case INT -> (int) number(json, Integer.MIN_VALUE, Integer.MAX_VALUE, place);
            case LONG -> number(json, Long.MIN_VALUE, Long.MAX_VALUE, place);
            case BOOLEAN -> {
                if (!json.isJsonPrimitive() || !json.getAsJsonPrimitive().isBoolean()) {
                    throw new IllegalArgumentException(place + " must be true or false");
                }
                yield json.getAsBoolean();
            }
            case STRING -> text(json, place);
            default -> throw new IllegalArgumentException("this release cannot read " + place);
        };
    }

    private static JsonObject object(JsonElement json, String place) {
        if (!json.isJsonObject()) {
            throw new IllegalArgumentException(place + " is not an object");
        }
        return json.getAsJsonObject();
    }

    private static String text(JsonElement json, String place) {
        if (!json.isJsonPrimitive() || !json.getAsJsonPrimitive().isString()) {
            throw new IllegalArgumentException(place + " is not a string");
        }
        return json.getAsString();
    }

    private static ByteString bytes(JsonElement json, String place) {
        try {
            return ByteString.copyFrom(Base64.getDecoder().decode(text(json, place)));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(place + " is not valid base64", e);
        }
    }

    /** A whole number, or a text with one. */
    static long number(JsonElement json, long least, long most, String place) {
        if (json == null) {
            throw new IllegalArgumentException("missing field " + place);
        }
        try {
            BigDecimal number = json.getAsBigDecimal();
            long whole = number.longValueExact();
            if (whole >= least && whole <= most) {
                return whole;
            }
        } catch (ArithmeticException
                | NumberFormatException
                | IllegalStateException
                | UnsupportedOperationException e) {
            throw new IllegalArgumentException(place + " is not an integer: " + json, e);
        }
        throw new IllegalArgumentException(place + " is outside the range " + least + " to " + most + ": " + json);
    }
}
