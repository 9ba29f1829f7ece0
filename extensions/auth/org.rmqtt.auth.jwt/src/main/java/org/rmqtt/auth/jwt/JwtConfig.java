package org.rmqtt.auth.jwt;

import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.AttributeType;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.rmqtt.api.config.MoreKeys;
import org.rmqtt.api.config.Takes;

/** The keys of {@code rmqtt-auth-jwt.toml}. */
@ObjectClassDefinition(name = "RMQTT JWT authentication", description = "All changes take effect immediately.")
@MoreKeys(
        checks = {JwtCheck.class, ClaimCheck.class, JwtRollbackCheck.class},
        families =
                @MoreKeys.Key(name = "validate_claims\\..+", type = String[].class, takes = @Takes(Takes.Form.CHOICES)))
@interface JwtConfig {
    /** Where CONNECT has the token. */
    @AttributeDefinition(name = "from", description = "The CONNECT field that contains the token.")
    @Takes(words = {"password", "username"})
    String from() default "password";

    /** Whether hmac_secret or public_key is the key. */
    @AttributeDefinition(
            name = "encrypt",
            description = "How signatures are verified: `hmac-based` uses `hmac_secret`, and `public-key` uses "
                    + "`public_key`.")
    @Takes(words = {"hmac-based", "public-key"})
    String encrypt() default "hmac-based";

    /** The secret that tokens are signed with. */
    @AttributeDefinition(
            name = "hmac_secret",
            description = "Shared secret with which tokens are signed.",
            type = AttributeType.PASSWORD,
            required = false)
    @Takes
    String hmac__secret() default "";

    /** The secret is written in Base64. */
    @AttributeDefinition(name = "hmac_base64", description = "Whether `hmac_secret` is Base64-encoded.")
    @Takes
    boolean hmac__base64() default false;

    /** A PEM file with public keys or certificates; read again when it changes. */
    @AttributeDefinition(
            name = "public_key",
            description = "PEM file with public keys or certificates. It is reloaded when it changes.",
            required = false)
    @Takes
    String public__key() default "";

    /** The URL or file of a JSON Web Key Set, in place of the four keys above. */
    @AttributeDefinition(
            name = "jwks",
            description = "URL or file of a JSON Web Key Set. It replaces `encrypt`, `hmac_secret`, `hmac_base64` "
                    + "and `public_key`.",
            required = false)
    @Takes(schemes = {"http", "https", ""})
    String jwks() default "";

    /** How often the URL is read; a token that no key verifies has it read at once. */
    @AttributeDefinition(
            name = "jwks_refresh",
            description = "Interval at which the `jwks` URL is fetched. A token that no known key verifies triggers an "
                    + "immediate fetch.")
    @Takes(value = Takes.Form.DURATION, from = "1s", to = "1d")
    String jwks__refresh() default "5m";

    /** Replaces validate_claims.aud, which jwks otherwise requires. */
    @AttributeDefinition(
            name = "allow_any_audience",
            description = "Allows `jwks` without `validate_claims.aud`, for a provider whose tokens have no audience. "
                    + "Tokens that it has issued for other services are then accepted too.")
    @Takes
    boolean allow__any__audience() default false;

    /** The claim that replaces the user name of the CONNECT. */
    @AttributeDefinition(
            name = "username_claim",
            description = "The claim that becomes the client's user name, unless a certificate or `validate_claims` "
                    + "verifies the name.")
    @Takes
    String username__claim() default "sub";

    /** A file with the only authorities that are trusted; without it, those of the JDK. */
    @AttributeDefinition(
            name = "tls.ca",
            description = "File with the trusted CA certificates, which replace those of the JDK. If empty, the JDK"
                    + " trust store is used.",
            required = false)
    @Takes
    String tls_ca() default "";

    /** A token must have an end that has not passed. */
    @AttributeDefinition(
            name = "validate_claims.exp",
            description = "Requires an `exp` claim and rejects expired tokens.")
    @Takes
    boolean validate__claims_exp() default true;

    /** A token is refused before its beginning. */
    @AttributeDefinition(
            name = "validate_claims.nbf",
            description = "Rejects a token before the time in its `nbf` claim.")
    @Takes
    boolean validate__claims_nbf() default true;

    /** By how much clocks may differ for these two. */
    @AttributeDefinition(
            name = "leeway",
            description = "Clock skew that is tolerated when `exp` and `nbf` are checked.")
    @Takes(value = Takes.Form.DURATION, from = "0", to = "1d")
    String leeway() default "60s";

    /** A connection ends at the exp of its token, without leeway. */
    @AttributeDefinition(
            name = "disconnect_if_expiry",
            description = "Disconnects or refuses a client from the `exp` time of its token on, without `leeway`. If "
                    + "unset, it follows `validate_claims.exp`.")
    @Takes
    boolean disconnect__if__expiry() default true;

    /** A publisher that is refused loses its connection. */
    @AttributeDefinition(
            name = "disconnect_if_pub_rejected",
            description = "Disconnects a client whose PUBLISH is denied.")
    @Takes
    boolean disconnect__if__pub__rejected() default true;

    /** Plug-ins with a higher one are asked first. */
    @AttributeDefinition(
            name = "priority",
            description = "Position in the authentication and authorization chain. Plug-ins with a higher priority "
                    + "are asked first.")
    @Takes(from = "0")
    int priority() default 50;
}
