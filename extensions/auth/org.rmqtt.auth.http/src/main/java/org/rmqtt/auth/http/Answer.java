package org.rmqtt.auth.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonParseException;
import com.google.gson.Strictness;
import java.net.http.HttpHeaders;
import java.util.Locale;
import java.util.Map;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.Grant;
import org.rmqtt.api.security.Verdict;
import org.rmqtt.api.security.support.Grants;

/**
 * What the service has said.
 *
 * @param result its word
 * @param superuser whether the client may do everything
 * @param holdsMillis what {@code X-Cache} says
 * @param members those of a JSON object
 */
record Answer(Result result, boolean superuser, long holdsMillis, Map<?, ?> members) {
    static final int MAX_BYTES = 256 * 1024;
    private static final Gson JSON =
            new GsonBuilder().setStrictness(Strictness.STRICT).create();

    enum Result {
        ALLOW,
        DENY,
        IGNORE
    }

    /** Reads a response; an {@link IllegalArgumentException} says why it is of no use, and quotes nothing of it. */
    static Answer of(int status, HttpHeaders headers, byte[] body) {
        if (status / 100 == 4) {
            return new Answer(Result.IGNORE, false, 0, Map.of());
        }
        if (status / 100 != 2) {
            throw new IllegalArgumentException("HTTP status " + status + "; redirects are not followed");
        }
        if (body.length > MAX_BYTES) {
            throw new IllegalArgumentException("the response is larger than " + MAX_BYTES + " bytes");
        }
        String text = new String(body, UTF_8).replace("\uFEFF", "").strip();
        Object said = headers.firstValue("Content-Type")
                        .orElse("")
                        .toLowerCase(Locale.ROOT)
                        .startsWith("application/json")
                ? json(text)
                : text;
        Map<?, ?> members = said instanceof Map<?, ?> object ? object : Map.of();
        Result result = switch (String.valueOf(said instanceof Map ? members.get("result") : said)) {
            case "allow" -> Result.ALLOW;
            case "deny" -> Result.DENY;
            case "ignore" -> Result.IGNORE;
            default -> throw new IllegalArgumentException("invalid response: expected allow, deny or ignore");
        };
        boolean superuser = members.get("superuser") instanceof Boolean flag
                ? flag
                : headers.firstValue("X-Superuser")
                        .filter(value -> !value.matches("(?i)false|no|off|0"))
                        .isPresent();
        long millis = headers.firstValue("X-Cache")
                .filter(value -> value.matches("-?\\d{1,18}"))
                .map(Long::valueOf)
                .orElse(0L);
        return new Answer(result, superuser, millis < 0 ? Verdict.UNTIL_CHANGE : millis, members);
    }

    private static Object json(String text) {
        try {
            return JSON.fromJson(text, Object.class);
        } catch (JsonParseException e) {
            throw new IllegalArgumentException("the response is not valid JSON", e);
        }
    }

    /** What it means for a CONNECT; an {@link IllegalArgumentException} if any of its members is wrong. */
    AuthDecision decision(ClientInfo client, HttpConfig config) {
        if (result != Result.ALLOW) {
            return result == Result.DENY ? AuthDecision.BAD_CREDENTIALS : AuthDecision.UNKNOWN;
        }
        long end = Grants.millis(members, "expire_at", Grant.NEVER);
        Map<?, ?> attributes = members.get("attributes") instanceof Map<?, ?> object ? object : Map.of();
        return new AuthDecision.Allow(
                superuser,
                new Grant(
                        Grants.attributes(attributes),
                        config.disconnect__if__expiry() ? end : Grant.NEVER,
                        Grants.rules(members.get("acl"), client, config.disconnect__if__pub__rejected()),
                        Grants.lists(attributes),
                        Grants.limits(members)));
    }

    /** What it means for a PUBLISH or a subscription. */
    Verdict verdict(boolean disconnect) {
        return result == Result.IGNORE
                ? new Verdict.Abstain(holdsMillis)
                : new Verdict.Known(
                        result == Result.ALLOW,
                        "decided by the HTTP service of rmqtt-auth-http",
                        disconnect,
                        holdsMillis);
    }
}
