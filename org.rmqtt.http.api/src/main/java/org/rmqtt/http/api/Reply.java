package org.rmqtt.http.api;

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
 */
record Reply(int status, String type, String text, Download download) {
    Reply(int status, String type, String text) {
        this(status, type, text, null);
    }

    /** A body that is made while it is sent. Until it has written anything it may throw an {@link ApiException}. */
    interface Download {
        void writeTo(OutputStream out) throws IOException;
    }

    static Reply json(JsonElement json) {
        return json(200, json);
    }

    static Reply json(int status, JsonElement json) {
        return new Reply(status, "application/json", Json.GSON.toJson(json));
    }

    static Reply text(String text) {
        return new Reply(200, "text/plain", text);
    }

    static Reply bool(boolean value) {
        return json(new JsonPrimitive(value));
    }
}
