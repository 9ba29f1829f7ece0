package org.rmqtt.http.api.http;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks the main token in a request that configures a plug-in. */
public final class MainTokenInput {
    private static final Logger LOG = LoggerFactory.getLogger(MainTokenInput.class);
    private static final String REMOVED = "http_bearer_token was removed by an empty string: a node without an account"
            + " now serves local requests without authentication. Set a token, or send null if you mean to remove it";

    private MainTokenInput() {}

    /** Throws an {@link ApiException} with status 400 for a token that no header can match. */
    public static void check(String token) {
        if (!token.equals(token.strip())) {
            throw ApiException.bad(Tokens.MAIN + " must not be blank, or begin or end with whitespace");
        }
    }

    /** Warns of an empty string, as from an unset shell variable. It is accepted, because earlier releases remove the token only that way. */
    public static Reply warnIfEmpty(String plugin, JsonObject values, Reply reply) {
        if (!plugin.equals(ApiSettings.PLUGIN) || !new JsonPrimitive("").equals(values.get(Tokens.MAIN))) {
            return reply;
        }
        LOG.warn(REMOVED);
        return reply.withNotice(REMOVED);
    }
}
