package org.rmqtt.auth.http;

import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.AttributeType;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.rmqtt.api.config.MoreKeys;
import org.rmqtt.api.config.Takes;

/** The keys of {@code rmqtt-auth-http.toml}. */
@ObjectClassDefinition(name = "RMQTT HTTP authentication", description = "All changes take effect immediately.")
@MoreKeys(
        checks = HttpCheck.class,
        families = @MoreKeys.Key(name = "(http_headers|http_(auth|acl)_req\\.(headers|params))\\..+"))
@interface HttpConfig {
    /** Asked about each CONNECT. */
    @AttributeDefinition(
            name = "http_auth_req.url",
            description = "URL of the authentication request, which is sent for each CONNECT.",
            required = false)
    @Takes(schemes = {"http", "https"})
    String http__auth__req_url() default "";

    /** With get the parameters are in the query. */
    @AttributeDefinition(
            name = "http_auth_req.method",
            description = "HTTP method of the authentication request. With `get`, the parameters are sent in the "
                    + "query string.")
    @Takes(words = {"post", "get", "put"})
    String http__auth__req_method() default "post";

    /** Asked about each PUBLISH and subscription. */
    @AttributeDefinition(
            name = "http_acl_req.url",
            description = "URL of the authorization request, which checks each PUBLISH and subscription.",
            required = false)
    @Takes(schemes = {"http", "https"})
    String http__acl__req_url() default "";

    /** With get the parameters are in the query. */
    @AttributeDefinition(
            name = "http_acl_req.method",
            description = "HTTP method of the authorization request. With `get`, the parameters are sent in the "
                    + "query string.")
    @Takes(words = {"post", "get", "put"})
    String http__acl__req_method() default "post";

    /** For one question, with waiting and retries. */
    @AttributeDefinition(
            name = "http_timeout",
            description = "Timeout for one authentication or authorization check, including queueing and retries.")
    @Takes(value = Takes.Form.DURATION, from = "1ms", to = "1h")
    String http__timeout() default "5s";

    /** How often a request is repeated that gets no answer, 429 or 5xx. */
    @AttributeDefinition(
            name = "http_retry.times",
            description = "Maximum number of retries of a request that gets no response, status 429 or status 5xx.")
    @Takes(from = "0", to = "100")
    int http__retry_times() default 3;

    /** The pause before the first repetition. */
    @AttributeDefinition(name = "http_retry.interval", description = "Delay before the first retry.")
    @Takes(value = Takes.Form.DURATION, from = "0", to = "1h")
    String http__retry_interval() default "1s";

    /** Each further pause is so many times as long. */
    @AttributeDefinition(
            name = "http_retry.backoff",
            description = "Factor by which the delay grows with each further retry.")
    @Takes(from = "1", to = "100")
    double http__retry_backoff() default 2.0;

    /** Requests under way to each of the two URLs. */
    @AttributeDefinition(
            name = "concurrency_limit",
            description = "Maximum number of requests in flight to each of the two URLs.")
    @Takes(from = "1", to = "4096")
    int concurrency__limit() default 128;

    /** Nothing is sent after so many requests in a row without an answer; 0 for never. */
    @AttributeDefinition(
            name = "circuit_breaker.failures",
            description = "Number of consecutive unanswered requests that opens the circuit breaker. While it is "
                    + "open, no requests are sent for the affected clients. 0 disables the circuit breaker.")
    @Takes(from = "0")
    int circuit__breaker_failures() default 20;

    /** How long it is until one request tries again. */
    @AttributeDefinition(
            name = "circuit_breaker.pause",
            description = "How long the circuit breaker stays open before one trial request is sent.")
    @Takes(value = Takes.Form.DURATION, from = "1ms", to = "1h")
    String circuit__breaker_pause() default "2s";

    /** Without a usable answer the client is refused; if false, the next plug-in is asked. */
    @AttributeDefinition(
            name = "deny_if_error",
            description = "Denies the client if the service gives no valid response. If false, the next plug-in is "
                    + "asked. The statuses 401, 403 and 404 always deny.")
    @Takes
    boolean deny__if__error() default true;

    /** Asks about clients without a user name also where they are allowed. */
    @AttributeDefinition(
            name = "ask_anonymous",
            description =
                    "Also authenticates clients without a user name on listeners that allow anonymous " + "clients.")
    @Takes
    boolean ask__anonymous() default false;

    /** A publisher that is refused loses its connection. */
    @AttributeDefinition(
            name = "disconnect_if_pub_rejected",
            description = "Disconnects a client whose PUBLISH is denied.")
    @Takes
    boolean disconnect__if__pub__rejected() default true;

    /** A connection ends at the expire_at of its answer. */
    @AttributeDefinition(
            name = "disconnect_if_expiry",
            description = "Disconnects a client at the `expire_at` time of its authentication response.")
    @Takes
    boolean disconnect__if__expiry() default true;

    /** A file with the only authorities that are trusted; without it, those of the JDK. */
    @AttributeDefinition(
            name = "tls.ca",
            description = "File with the trusted CA certificates, which replace those of the JDK. If empty, the JDK"
                    + " trust store is used.",
            required = false)
    @Takes
    String tls_ca() default "";

    /** The certificate that is shown to the service. */
    @AttributeDefinition(
            name = "tls.cert",
            description = "File with the client certificate that is presented to the service (mutual TLS).",
            required = false)
    @Takes
    String tls_cert() default "";

    /** Its key, unless the same file has it. */
    @AttributeDefinition(
            name = "tls.key",
            description =
                    "File with the private key for `tls.cert`. Not required if that file also contains the " + "key.",
            required = false)
    @Takes
    String tls_key() default "";

    /** That of the key or of a PKCS#12 file. */
    @AttributeDefinition(
            name = "tls.key_password",
            description = "Password of the private key or of the PKCS#12 file.",
            type = AttributeType.PASSWORD,
            required = false)
    @Takes
    String tls_key__password() default "";

    /** Plug-ins with a higher one are asked first. */
    @AttributeDefinition(
            name = "priority",
            description = "Position in the authentication and authorization chain. Plug-ins with a higher priority "
                    + "are asked first.")
    @Takes(from = "0")
    int priority() default 100;
}
