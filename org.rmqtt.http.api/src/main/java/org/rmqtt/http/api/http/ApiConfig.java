package org.rmqtt.http.api.http;

import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.AttributeType;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.rmqtt.api.config.MoreKeys;
import org.rmqtt.api.config.Takes;

/** RMQTT's keys of {@code rmqtt-http-api.toml}. */
@ObjectClassDefinition(name = "RMQTT HTTP API", description = "The API and the dashboard. All live.")
// http_laddr is another name of http.laddr, which org.rmqtt.config gives to the HTTP server
@MoreKeys(
        keys = @MoreKeys.Key(name = "http_laddr", takes = @Takes(Takes.Form.ADDRESS)),
        withoutEffect = {
            @MoreKeys.NoEffect(names = "workers", why = "Jetty has its own pool"),
            @MoreKeys.NoEffect(names = "http_reuseaddr", why = "Jetty sets it"),
            @MoreKeys.NoEffect(names = "http_reuseport", why = "Jetty does not share its port"),
            @MoreKeys.NoEffect(
                    names = "message_type",
                    why = "nodes ask each other by subject, over the cluster's network"),
            @MoreKeys.NoEffect(names = "prometheus_metrics_cache_interval", why = "figures are cheap to read"),
            @MoreKeys.NoEffect(names = "dashboard_static_dir", why = "the dashboard is in the bundle"),
            @MoreKeys.NoEffect(names = "flush_interval", why = "the history is written once a minute"),
            @MoreKeys.NoEffect(families = "storage\\..+", why = "the history is a file of the data folder")
        })
public @interface ApiConfig {
    /** What callers show. */
    @AttributeDefinition(
            name = "Token",
            description = "What callers show as Authorization: Bearer <token>. Empty: nothing, and then only the"
                    + " loopback address is served.",
            type = AttributeType.PASSWORD)
    @Takes
    String http__bearer__token() default "";

    /** How many rows. */
    @AttributeDefinition(name = "Rows of an answer", description = "At least 1.")
    @Takes(from = "1")
    int max__row__limit() default 10_000;

    /** How large a body may be. */
    @AttributeDefinition(name = "Size of a body", description = "A size from 1KB to 256MB.")
    @Takes(value = Takes.Form.SIZE, from = "1KB", to = "256MB")
    String max__body__size() default "2MB";

    /** Whether each request is logged. */
    @AttributeDefinition(name = "Request log", description = "A line for each request; changes have one anyway.")
    @Takes
    boolean http__request__log() default false;

    /** How often figures are looked at. */
    @AttributeDefinition(name = "Sample interval", description = "A duration of at least 1s.")
    @Takes(value = Takes.Form.DURATION, from = "1s", to = "31d")
    String metrics__sample__interval() default "5s";

    /** How long the past is kept. */
    @AttributeDefinition(name = "History", description = "A duration from 1m to 31d.")
    @Takes(value = Takes.Form.DURATION, from = "1m", to = "31d")
    String history__retention() default "7d";

    /** How long messages live. */
    @AttributeDefinition(
            name = "Message expiry",
            description = "A duration; for messages that are published without a lifetime. 0: for ever.")
    @Takes(value = Takes.Form.DURATION, from = "0", to = "31d")
    String message__expiry__interval() default "5m";
}
