package org.rmqtt.http.api.http;

import static org.rmqtt.api.config.ConfigValues.parseDuration;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.rmqtt.api.config.ConfigValues;
import org.rmqtt.api.config.Settings;

/**
 * The checked settings.
 *
 * @param token the main token, or an empty string for none. It may fail {@link MainTokenCheck}
 * @param allowsAnonymous whether local requests need no credential while none is configured
 * @param loginDuration how long a login lasts
 * @param maxRows the most rows of an answer
 * @param maxBodyBytes the largest body of a request
 * @param requestLog whether each request is a line in the log
 * @param sampleInterval how often figures are looked at
 * @param retention how long the past is kept
 * @param expirySeconds the lifetime of published messages that have none of their own; -1 for none
 */
public record ApiSettings(
        String token,
        boolean allowsAnonymous,
        Duration loginDuration,
        int maxRows,
        int maxBodyBytes,
        boolean requestLog,
        Duration sampleInterval,
        Duration retention,
        long expirySeconds) {
    /** RMQTT's name of the plug-in. */
    public static final String PLUGIN = "rmqtt-http-api";

    /** It is too short to admit anybody. */
    private static final String NOT_A_STRING = "invalid";

    /**
     * Checks the values.
     *
     * @throws IllegalArgumentException if one cannot be; the message names PID, key, value and range
     */
    public static ApiSettings of(Map<String, ?> properties) {
        // a weak token that an earlier release has stored must not stop the API, through which it is replaced
        Map<String, Object> others = new HashMap<>(properties);
        String token = switch (others.remove(Tokens.MAIN)) {
            case null -> "";
            case String text -> text;
            default -> NOT_A_STRING;
        };
        ApiConfig config = new Settings("org.rmqtt.http.api").as(ApiConfig.class, others);
        long expirySeconds = parseDuration(config.message__expiry__interval()).toSeconds();
        return new ApiSettings(
                token,
                config.http__allow__anonymous(),
                parseDuration(config.login__duration()),
                config.max__row__limit(),
                (int) ConfigValues.parseSize(config.max__body__size()),
                config.http__request__log(),
                parseDuration(config.metrics__sample__interval()),
                parseDuration(config.history__retention()),
                expirySeconds == 0 ? -1 : expirySeconds);
    }
}
