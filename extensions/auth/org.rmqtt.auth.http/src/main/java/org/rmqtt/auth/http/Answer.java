package org.rmqtt.auth.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonParseException;
import com.google.gson.Strictness;
import com.google.gson.ToNumberPolicy;
import java.net.http.HttpHeaders;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.Grant;
import org.rmqtt.api.security.Verdict;
import org.rmqtt.api.security.support.Grants;

/**
 * What the service has said.
 *
 * @param status the HTTP status
 * @param result its word
 * @param superuser whether the client may do everything
 * @param holdsMillis what {@code X-Cache} says
 * @param members those of a JSON object
 */
record Answer(int status, Result result, boolean superuser, long holdsMillis, Map<?, ?> members) {
    static final int MAX_BYTES = 256 * 1024;
    private static final Set<Integer> DENIALS = Set.of(401, 403, 404);

    /** Numbers keep their text: as doubles, 42 would become 42.0, and large ids would collide. */
    private static final Gson JSON = new GsonBuilder()
            .setStrictness(Strictness.STRICT)
            .setObjectToNumberStrategy(ToNumberPolicy.LAZILY_PARSED_NUMBER)
            .create();

    enum Result {
        ALLOW,
        DENY,
        IGNORE
    }

    /** Reads a response; an {@link IllegalArgumentException} says why it is of no use, and quotes nothing of it. */
    static Answer of(int status, HttpHeaders headers, byte[] body) {
        if (DENIALS.contains(status)) {
            return new Answer(status, Result.DENY, false, holdsMillis(headers), Map.of());
        }
        if (status / 100 != 2) {
            throw new IllegalArgumentException(
                    "HTTP status " + status + (status / 100 == 3 ? "; redirects are not followed" : ""));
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
        List<String> flags = headers.allValues("X-Superuser");
        boolean byHeader = !flags.isEmpty() && flags.stream().allMatch(value -> value.matches("(?i)true|yes|on|1"));
        return new Answer(status, result, Grants.isSuperuser(members, byHeader), holdsMillis(headers), members);
    }

    private static long holdsMillis(HttpHeaders headers) {
        long millis = headers.firstValue("X-Cache")
                .filter(value -> value.matches("-?\\d{1,18}"))
                .map(Long::valueOf)
                .orElse(0L);
        return millis < 0 ? Verdict.UNTIL_CHANGE : millis;
    }

    private static Object json(String text) {
        try {
            return JSON.fromJson(text, Object.class);
        } catch (JsonParseException e) {
            throw new IllegalArgumentException("the response is not valid JSON", e);
        }
    }

    /**
     * What it means for a CONNECT; an {@link IllegalArgumentException} if any of its members is wrong.
     *
     * @param sawUsername whether the request had the user name, without which the service cannot vouch for it
     */
    AuthDecision decision(ClientInfo client, HttpConfig config, boolean sawUsername) {
        if (result == Result.IGNORE) {
            return AuthDecision.stranger(client);
        } else if (result == Result.DENY) {
            return DENIALS.contains(status)
                    ? new AuthDecision.Deny(ReasonCode.BAD_USER_NAME_OR_PASSWORD, reason())
                    : AuthDecision.BAD_CREDENTIALS;
        }
        long end = Grants.millis(members, "expire_at", Grant.NEVER);
        if (end <= System.currentTimeMillis()) {
            return new AuthDecision.Deny(
                    ReasonCode.NOT_AUTHORIZED, "the expire_at time of the HTTP service has passed");
        }
        Map<?, ?> attributes = Grants.attributesOfResponse(members);
        AuthDecision.Allow allow = new AuthDecision.Allow(
                superuser,
                new Grant(
                        Grants.attributes(attributes),
                        config.disconnect__if__expiry() ? end : Grant.NEVER,
                        List.of(),
                        Grants.lists(attributes),
                        Grants.limits(members)));
        return Grants.withAcl(
                sawUsername || !client.claimsName() ? allow : allow.withUnverifiedUsername(),
                members.get("acl"),
                client,
                config.disconnect__if__pub__rejected());
    }

    /** What it means for a PUBLISH or a subscription. */
    Verdict verdict(boolean disconnect) {
        return result == Result.IGNORE
                ? new Verdict.Abstain(holdsMillis)
                : new Verdict.Known(result == Result.ALLOW, reason(), disconnect, holdsMillis);
    }

    private String reason() {
        return DENIALS.contains(status)
                ? "the HTTP service of rmqtt-auth-http responded with status " + status
                : "decided by the HTTP service of rmqtt-auth-http";
    }
}
