package org.rmqtt.session.storage.tool;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.Strictness;
import com.google.gson.TypeAdapter;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PushbackInputStream;
import java.io.StringReader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/**
 * Reads a file of JSON objects, one a line, as editors and tools of any system save it: with any line ends, with a byte-order mark, as
 * UTF-16 too.
 */
final class Lines implements Closeable {
    private static final Gson GSON =
            new GsonBuilder().disableHtmlEscaping().serializeNulls().create();
    private static final TypeAdapter<JsonElement> ELEMENTS = GSON.getAdapter(JsonElement.class);

    private final BufferedReader reader;
    private final String file;
    private int number;

    /** Reads a file; its name is for messages. */
    Lines(InputStream source, String file) throws IOException {
        this.file = file;
        PushbackInputStream in = new PushbackInputStream(source, 3);
        byte[] start = in.readNBytes(3);
        Charset charset = StandardCharsets.UTF_8;
        int mark = 0;
        if (begins(start, 0xEF, 0xBB, 0xBF)) {
            mark = 3;
        } else if (begins(start, 0xFF, 0xFE)) {
            charset = StandardCharsets.UTF_16LE;
            mark = 2;
        } else if (begins(start, 0xFE, 0xFF)) {
            charset = StandardCharsets.UTF_16BE;
            mark = 2;
        }
        in.unread(start, mark, start.length - mark);
        reader = new BufferedReader(new InputStreamReader(in, charset.newDecoder()));
    }

    private static boolean begins(byte[] start, int... mark) {
        for (int i = 0; i < mark.length; i++) {
            if (i >= start.length || (start[i] & 0xFF) != mark[i]) {
                return false;
            }
        }
        return true;
    }

    /** A line as it is written. */
    static String text(JsonObject line) {
        return GSON.toJson(line);
    }

    /**
     * The object of the next line that is not empty; null at the end.
     *
     * @throws IOException if there is none; the message has the place
     */
    JsonObject next() throws IOException {
        String line;
        do {
            try {
                line = reader.readLine();
            } catch (CharacterCodingException e) {
                throw new IOException(file + ", after line " + number + ": invalid UTF-8", e);
            }
            if (line == null) {
                return null;
            }
            number++;
        } while (line.isBlank());
        JsonReader json = new JsonReader(new StringReader(line));
        json.setStrictness(Strictness.STRICT);
        try {
            JsonElement element = ELEMENTS.read(json);
            if (element.isJsonObject() && json.peek() == JsonToken.END_DOCUMENT) {
                return element.getAsJsonObject();
            }
        } catch (IOException | JsonParseException | IllegalStateException e) {
            throw new IOException(where() + "invalid JSON", e);
        }
        throw new IOException(where() + "expected a JSON object");
    }

    /** The place of the last line, for messages. */
    String where() {
        return file + ", line " + number + ": ";
    }

    @Override
    public void close() throws IOException {
        reader.close();
    }
}
