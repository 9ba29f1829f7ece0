package org.rmqtt.http.api.http;

import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.AttributeType;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.rmqtt.api.config.MoreKeys;
import org.rmqtt.api.config.Takes;

/** RMQTT's keys of {@code rmqtt-http-api.toml}. */
@ObjectClassDefinition(
        name = "RMQTT HTTP API",
        description = "The HTTP API and the dashboard. Changes take effect immediately.")
// http_laddr is another name of http.laddr, which org.rmqtt.config gives to the HTTP server
@MoreKeys(
        checks = ApiRollbackCheck.class,
        keys = @MoreKeys.Key(name = "http_laddr", takes = @Takes(Takes.Form.ADDRESS)),
        withoutEffect = {
            @MoreKeys.NoEffect(names = "workers", why = "Jetty manages its own thread pool"),
            @MoreKeys.NoEffect(names = "http_reuseaddr", why = "Jetty sets SO_REUSEADDR itself"),
            @MoreKeys.NoEffect(names = "http_reuseport", why = "Jetty does not use SO_REUSEPORT"),
            @MoreKeys.NoEffect(
                    names = "message_type",
                    why = "requests between nodes use the cluster network and need no message type"),
            @MoreKeys.NoEffect(names = "prometheus_metrics_cache_interval", why = "metrics are not cached"),
            @MoreKeys.NoEffect(names = "dashboard_static_dir", why = "the dashboard is served from the bundle"),
            @MoreKeys.NoEffect(names = "flush_interval", why = "the metrics history is persisted once a minute"),
            @MoreKeys.NoEffect(families = "storage\\..+", why = "the metrics history is stored in the data directory")
        })
public @interface ApiConfig {
    /** What callers show. */
    @AttributeDefinition(
            name = "Bearer token",
            description =
                    "An administrator's token of at least 16 characters, which callers send as `Authorization: Bearer <token>`. The token in the file `admin-token` of the data directory is valid too. A token set through the API is stored as a hash in the data directory and is not written to this file.",
            type = AttributeType.PASSWORD)
    @Takes(check = MainTokenCheck.class)
    String http__bearer__token() default "";

    /** Whether local requests need no credential. */
    @AttributeDefinition(
            name = "Allow anonymous requests",
            description =
                    "Gives requests from this machine full control without a credential, as in RMQTT, while there is no `http_bearer_token`, named token or account. Every local user is then an administrator.")
    @Takes
    boolean http__allow__anonymous() default false;

    /** How long a login lasts. */
    @AttributeDefinition(
            name = "Login duration",
            description = "How long an operator stays signed in. A change applies to new logins.")
    @Takes(value = Takes.Form.DURATION, from = "1m", to = "31d")
    String login__duration() default "12h";

    /** How many rows. */
    @AttributeDefinition(name = "Maximum rows", description = "The maximum number of rows in a response.")
    @Takes(from = "1")
    int max__row__limit() default 10_000;

    /** How large a body may be. */
    @AttributeDefinition(name = "Maximum body size", description = "The maximum size of a request body.")
    @Takes(value = Takes.Form.SIZE, from = "1KB", to = "256MB")
    String max__body__size() default "2MB";

    /** Whether each request is logged. */
    @AttributeDefinition(
            name = "Request log",
            description = "Logs every request. Requests that change something are always written to the audit log.")
    @Takes
    boolean http__request__log() default false;

    /** How often figures are looked at. */
    @AttributeDefinition(
            name = "Sample interval",
            description = "How often metrics are sampled for the history and the dashboard's charts.")
    @Takes(value = Takes.Form.DURATION, from = "1s", to = "31d")
    String metrics__sample__interval() default "5s";

    /** How long the past is kept. */
    @AttributeDefinition(name = "History retention", description = "How long the metrics history is retained.")
    @Takes(value = Takes.Form.DURATION, from = "1m", to = "31d")
    String history__retention() default "7d";

    /** How long messages live. */
    @AttributeDefinition(
            name = "Message expiry",
            description =
                    "The message expiry interval of non-retained messages that are published through the API without one. 0 means that they never expire.")
    @Takes(value = Takes.Form.DURATION, from = "0", to = "31d")
    String message__expiry__interval() default "0";
}
