package org.rmqtt.http.api.http;

import com.google.gson.JsonElement;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.io.OutputStream;

/**
 * What is answered.
 *
 * @param status the HTTP status
 * @param type the media type
 * @param text the body, or the name of a download
 * @param download null if there is none
 * @param notice a consequence that the caller should know, for the header {@code Rmqtt-Notice}; null if there is none
 */
public record Reply(int status, String type, String text, Download download, String notice) {
    public Reply(int status, String type, String text, Download download) {
        this(status, type, text, download, null);
    }

    public Reply(int status, String type, String text) {
        this(status, type, text, null);
    }

    /** A body that is made while it is sent. Until it has written anything it may throw an {@link ApiException}. */
    public interface Download {
        void writeTo(OutputStream out) throws IOException;
    }

    public Reply withNotice(String newNotice) {
        return new Reply(status, type, text, download, newNotice);
    }

    public static Reply json(JsonElement json) {
        return json(200, json);
    }

    public static Reply json(int status, JsonElement json) {
        return new Reply(status, "application/json", Json.GSON.toJson(json));
    }

    public static Reply text(String text) {
        return new Reply(200, "text/plain", text);
    }

    public static Reply bool(boolean value) {
        return json(new JsonPrimitive(value));
    }
}
