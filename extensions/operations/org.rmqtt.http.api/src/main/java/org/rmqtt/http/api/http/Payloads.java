package org.rmqtt.http.api.http;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;

/** Removes message payloads from a reply. It works on the finished reply, so it covers every route, and the rows of nodes of any release. */
final class Payloads {
    /** The scope that reads them. */
    static final Scope SCOPE = Scope.OPERATE;

    private static final String FIELD = "payload";

    /** RMQTT's name for the payload of a will, which has both fields. */
    private static final String ALIAS = "message";

    private Payloads() {}

    static Reply without(Reply reply) {
        if (!reply.type().equals("application/json") || !reply.text().contains('"' + FIELD + "\":")) {
            return reply;
        }
        JsonElement json = JsonParser.parseString(reply.text());
        remove(json);
        return Reply.json(reply.status(), json).withNotice(reply.notice());
    }

    private static void remove(JsonElement json) {
        if (json instanceof JsonArray array) {
            array.forEach(Payloads::remove);
        } else if (json instanceof JsonObject object) {
            if (object.remove(FIELD) != null) {
                object.remove(ALIAS);
            }
            object.asMap().values().forEach(Payloads::remove);
        }
    }
}
