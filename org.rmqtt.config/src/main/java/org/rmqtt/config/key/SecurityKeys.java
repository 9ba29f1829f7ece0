package org.rmqtt.config.key;

import java.util.Map;
import org.rmqtt.api.config.ValueType;

/** The keys of the plug-ins that say who may do what. */
final class SecurityKeys {
    private static final ValueType TEXT = new ValueType.Text();
    private static final ValueType BOOL = new ValueType.Flag();

    /** By the name of the plug-in. */
    static final Map<String, Section> SECTIONS = Map.of(
            "rmqtt-acl",
            new Section(
                    "org.rmqtt.acl",
                    AclRules.KEY,
                    Key.of("disconnect_if_pub_rejected", BOOL),
                    Key.of("priority", new ValueType.Limit(0))),
            "rmqtt-auth-file",
            new Section(
                    "org.rmqtt.auth.file", Key.of("password_file", TEXT), Key.of("priority", new ValueType.Limit(0))),
            "rmqtt-auth-http",
            new Section(
                            "org.rmqtt.auth.http",
                            Key.of("http_auth_req.url", TEXT),
                            Key.of("http_auth_req.method", new ValueType.OneOf("post", "get", "put")),
                            Key.of("http_acl_req.url", TEXT),
                            Key.of("http_acl_req.method", new ValueType.OneOf("post", "get", "put")),
                            Key.of("http_timeout", new ValueType.Duration("1ms", "1h")),
                            Key.of("http_retry.times", new ValueType.Whole(0, 100)),
                            Key.of("http_retry.interval", new ValueType.Duration("0", "1h")),
                            Key.of("http_retry.backoff", new ValueType.Decimal(1, 100)),
                            Key.of("concurrency_limit", new ValueType.Whole(1, 4096)),
                            Key.of("circuit_breaker.failures", new ValueType.Limit(0)),
                            Key.of("circuit_breaker.pause", new ValueType.Duration("1ms", "1h")),
                            Key.of("deny_if_error", BOOL),
                            Key.of("ask_anonymous", BOOL),
                            Key.of("disconnect_if_pub_rejected", BOOL),
                            Key.of("disconnect_if_expiry", BOOL),
                            Key.of("tls.ca", TEXT),
                            Key.of("tls.cert", TEXT),
                            Key.of("tls.key", TEXT),
                            Key.of("tls.key_password", TEXT),
                            Key.of("priority", new ValueType.Limit(0)))
                    .withFamily("(http_headers|http_(auth|acl)_req\\.(headers|params))\\..+", TEXT),
            "rmqtt-auth-jwt",
            new Section(
                            "org.rmqtt.auth.jwt",
                            Key.of("from", new ValueType.OneOf("password", "username")),
                            Key.of("encrypt", new ValueType.OneOf("hmac-based", "public-key")),
                            Key.of("hmac_secret", TEXT),
                            Key.of("hmac_base64", BOOL),
                            Key.of("public_key", TEXT),
                            Key.of("jwks", TEXT),
                            Key.of("jwks_refresh", new ValueType.Duration("1s", "1d")),
                            Key.of("tls.ca", TEXT),
                            Key.of("validate_claims.exp", BOOL),
                            Key.of("validate_claims.nbf", BOOL),
                            Key.of("leeway", new ValueType.Duration("0", "1d")),
                            Key.of("disconnect_if_expiry", BOOL),
                            Key.of("disconnect_if_pub_rejected", BOOL),
                            Key.of("priority", new ValueType.Limit(0)))
                    .withFamily("validate_claims\\..+", new ValueType.Choices()),
            "rmqtt-ban",
            new Section(
                    "org.rmqtt.ban",
                    Key.of("failed_logins", new ValueType.Rate()),
                    Key.of("connects", new ValueType.Rate()),
                    Key.of("flapping", new ValueType.Rate()),
                    Key.of("ban_time", new ValueType.Duration("1s", "365d")),
                    Key.of("exempt", new ValueType.Texts())));

    private SecurityKeys() {}
}
