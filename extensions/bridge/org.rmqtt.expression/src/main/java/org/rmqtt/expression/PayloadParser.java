package org.rmqtt.expression;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import dev.cel.common.values.NullValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;

/** Parses JSON as devices send it: also with {@code nan}, leading zeros, raw line breaks in strings, a byte order mark or a C string's terminator. */
final class PayloadParser {
    private static final int MAX_DEPTH = 64;
    private static final int MAX_TOKENS = 600_000;

    private static final JsonFactory JSON = JsonFactory.builder()
            .enable(
                    JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS,
                    JsonReadFeature.ALLOW_UNESCAPED_CONTROL_CHARS,
                    JsonReadFeature.ALLOW_LEADING_PLUS_SIGN_FOR_NUMBERS,
                    JsonReadFeature.ALLOW_LEADING_ZEROS_FOR_NUMBERS,
                    JsonReadFeature.ALLOW_LEADING_DECIMAL_POINT_FOR_NUMBERS,
                    JsonReadFeature.ALLOW_TRAILING_DECIMAL_POINT_FOR_NUMBERS)
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(MAX_DEPTH)
                    .maxTokenCount(MAX_TOKENS)
                    .build())
            .build();

    private PayloadParser() {}

    static Object parse(String text, Meter meter) {
        String json = text.substring(text.startsWith("\uFEFF") ? 1 : 0).trim();
        try {
            try {
                return document(json, meter);
            } catch (JsonParseException e) {
                return document(withStandardNonFinites(json), meter);
            }
        } catch (StreamConstraintsException e) {
            throw new IllegalArgumentException(
                    "the payload exceeds a limit: " + e.getOriginalMessage().replaceFirst(", from `.*`", ""));
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException(
                    "the payload is not JSON at offset " + e.getLocation().getCharOffset());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Object document(String json, Meter meter) throws IOException {
        try (JsonParser parser = JSON.createParser(json)) {
            if (parser.nextToken() == null) {
                throw new IllegalArgumentException("the payload is empty");
            }
            Object value = value(parser, meter);
            if (parser.nextToken() != null) {
                throw new IllegalArgumentException("the payload is not JSON: it has more than one value");
            }
            return value;
        }
    }

    /** Respells words such as {@code nan} and {@code -inf} outside of strings. */
    private static String withStandardNonFinites(String json) {
        StringBuilder out = new StringBuilder();
        Matcher word = Numbers.NON_FINITE.matcher(json);
        boolean isInString = false;
        boolean mayStartValue = true;
        int copied = 0;
        int at = 0;
        while (at < json.length()) {
            char c = json.charAt(at);
            if (!isInString && mayStartValue && word.region(at, json.length()).lookingAt()) {
                out.append(json, copied, at).append(Numbers.nonFinite(word.group()));
                copied = word.end();
            }
            isInString ^= c == '"';
            mayStartValue = c == ':' || c == ',' || c == '[' || c <= ' ';
            at += isInString && c == '\\' ? 2 : 1;
        }
        return out.append(json, copied, json.length()).toString();
    }

    private static Object value(JsonParser parser, Meter meter) throws IOException {
        return switch (parser.currentToken()) {
            case START_OBJECT -> {
                Map<String, Object> object = new LinkedHashMap<>(4);
                for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
                    parser.nextToken();
                    object.put(name, value(parser, meter));
                }
                yield new PayloadMap(object, meter);
            }
            case START_ARRAY -> {
                List<Object> array = new ArrayList<>();
                while (parser.nextToken() != JsonToken.END_ARRAY) {
                    array.add(value(parser, meter));
                }
                yield new PayloadList(array, meter);
            }
            case VALUE_STRING -> parser.getText();
            case VALUE_TRUE, VALUE_FALSE -> parser.getBooleanValue();
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> number(parser);
            default -> NullValue.NULL_VALUE;
        };
    }

    /** 21 and 21.5 have the same type. Only a 64-bit integer that a double would round stays an integer. */
    private static Object number(JsonParser parser) throws IOException {
        if (parser.getNumberType() == JsonParser.NumberType.LONG
                && (parser.getLongValue() > Numbers.MAX_EXACT_INTEGER
                        || parser.getLongValue() < -Numbers.MAX_EXACT_INTEGER)) {
            return parser.getLongValue();
        }
        return Numbers.box(parser.getDoubleValue(), parser.getText());
    }
}
