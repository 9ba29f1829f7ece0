package org.rmqtt.auth.jwt;

import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.AttributeType;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.rmqtt.api.config.MoreKeys;
import org.rmqtt.api.config.Takes;

/** The keys of {@code rmqtt-auth-jwt.toml}. */
@ObjectClassDefinition(name = "RMQTT JWT authentication", description = "All live.")
@MoreKeys(
        families =
                @MoreKeys.Key(name = "validate_claims\\..+", type = String[].class, takes = @Takes(Takes.Form.CHOICES)))
@interface JwtConfig {
    /** Where CONNECT has the token. */
    @AttributeDefinition(name = "from", description = "Where CONNECT has the token.")
    @Takes(words = {"password", "username"})
    String from() default "password";

    /** Whether hmac_secret or public_key is the key. */
    @AttributeDefinition(name = "encrypt", description = "Whether hmac_secret or public_key is the key.")
    @Takes(words = {"hmac-based", "public-key"})
    String encrypt() default "hmac-based";

    /** The secret that tokens are signed with. */
    @AttributeDefinition(
            name = "hmac_secret",
            description = "The secret that tokens are signed with.",
            type = AttributeType.PASSWORD,
            required = false)
    @Takes
    String hmac__secret() default "";

    /** The secret is written in Base64. */
    @AttributeDefinition(name = "hmac_base64", description = "The secret is written in Base64.")
    @Takes
    boolean hmac__base64() default false;

    /** A PEM file with public keys or certificates; read again when it changes. */
    @AttributeDefinition(
            name = "public_key",
            description = "A PEM file with public keys or certificates; read again when it changes.",
            required = false)
    @Takes
    String public__key() default "";

    /** The URL or file of a JSON Web Key Set, in place of the four keys above. */
    @AttributeDefinition(
            name = "jwks",
            description = "The URL or file of a JSON Web Key Set, in place of the four keys above.",
            required = false)
    @Takes(schemes = {"http", "https", ""})
    String jwks() default "";

    /** How often the URL is read; an unknown key id has it read at once. */
    @AttributeDefinition(
            name = "jwks_refresh",
            description = "How often the URL is read; an unknown key id has it read at once.")
    @Takes(value = Takes.Form.DURATION, from = "1s", to = "1d")
    String jwks__refresh() default "5m";

    /** A file with the only authorities that are trusted; without it, those of the JDK. */
    @AttributeDefinition(
            name = "tls.ca",
            description = "A file with the only authorities that are trusted; without it, those of the JDK.",
            required = false)
    @Takes
    String tls_ca() default "";

    /** A token must have an end that has not passed. */
    @AttributeDefinition(name = "validate_claims.exp", description = "A token must have an end that has not passed.")
    @Takes
    boolean validate__claims_exp() default false;

    /** A token is refused before its beginning. */
    @AttributeDefinition(name = "validate_claims.nbf", description = "A token is refused before its beginning.")
    @Takes
    boolean validate__claims_nbf() default false;

    /** By how much clocks may differ for these two. */
    @AttributeDefinition(name = "leeway", description = "By how much clocks may differ for these two.")
    @Takes(value = Takes.Form.DURATION, from = "0", to = "1d")
    String leeway() default "60s";

    /** A connection ends at the exp of its token, without leeway. */
    @AttributeDefinition(
            name = "disconnect_if_expiry",
            description = "A connection ends at the exp of its token, without leeway.")
    @Takes
    boolean disconnect__if__expiry() default false;

    /** A publisher that is refused loses its connection. */
    @AttributeDefinition(
            name = "disconnect_if_pub_rejected",
            description = "A publisher that is refused loses its connection.")
    @Takes
    boolean disconnect__if__pub__rejected() default true;

    /** Plug-ins with a higher one are asked first. */
    @AttributeDefinition(name = "priority", description = "Plug-ins with a higher one are asked first.")
    @Takes(from = "0")
    int priority() default 50;
}
