package org.rmqtt.http.api.http;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.rmqtt.api.time.BrokerTime;

/** JSON in and out. */
public final class Json {
    public static final Gson GSON =
            new GsonBuilder().disableHtmlEscaping().serializeNulls().create();
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss").withZone(ZoneId.systemDefault());

    private static final Pattern PLACE = Pattern.compile("line \\d+ column \\d+");

    private Json() {}

    public static byte[] bytes(JsonElement json) {
        return GSON.toJson(json).getBytes(StandardCharsets.UTF_8);
    }

    /** Reads what {@link #bytes} has written, or a body: one JSON value in UTF-8, by the letter of RFC 8259. */
    public static JsonElement parse(byte[] bytes) {
        try {
            String text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
            JsonReader reader = new JsonReader(new StringReader(text));
            reader.setStrictness(Strictness.STRICT);
            JsonElement json = GSON.getAdapter(JsonElement.class).read(reader);
            // refuses what follows
            reader.peek();
            return json;
        } catch (CharacterCodingException e) {
            throw ApiException.bad("the body is not valid UTF-8");
        } catch (IOException | JsonParseException e) {
            Matcher place = PLACE.matcher(String.valueOf(e.getMessage()));
            String problem = String.valueOf(e.getMessage()).startsWith("Unpaired surrogate")
                    ? "the body contains an unpaired surrogate"
                    : "the body is not valid JSON";
            throw ApiException.bad(problem + (place.find() ? ": see " + place.group() : ""));
        }
    }

    public static JsonObject figures(Map<String, Long> figures) {
        JsonObject json = new JsonObject();
        figures.forEach(json::addProperty);
        return json;
    }

    public static JsonArray array(Iterable<? extends JsonElement> elements) {
        JsonArray array = new JsonArray();
        elements.forEach(array::add);
        return array;
    }

    /** A time as RMQTT shows it, or null. */
    public static String time(long millis) {
        return millis == 0 ? null : TIME.format(Instant.ofEpochMilli(millis));
    }

    /** The same for a {@link BrokerTime}. */
    public static String brokerTime(long millis) {
        return time(BrokerTime.toSystem(millis));
    }

    /** An object of names and values in turns. */
    public static JsonObject of(Object... pairs) {
        JsonObject json = new JsonObject();
        for (int i = 0; i < pairs.length; i += 2) {
            json.add(
                    (String) pairs[i],
                    pairs[i + 1] instanceof JsonElement ready ? ready : GSON.toJsonTree(pairs[i + 1]));
        }
        return json;
    }

    /** The objects of an array. */
    public static Stream<JsonObject> rows(JsonElement array) {
        return array.getAsJsonArray().asList().stream().map(JsonElement::getAsJsonObject);
    }

    /** The beginning of a payload. */
    public static String base64(byte[] payload, int mostBytes) {
        return Base64.getEncoder()
                .encodeToString(payload.length > mostBytes ? Arrays.copyOf(payload, mostBytes) : payload);
    }
}
