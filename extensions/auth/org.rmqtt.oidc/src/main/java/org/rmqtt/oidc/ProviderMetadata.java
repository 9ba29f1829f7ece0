package org.rmqtt.oidc;

import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.util.JSONObjectUtils;
import java.net.URI;
import java.util.Map;
import java.util.Optional;
import org.rmqtt.api.login.LoginException;

/**
 * The fields of a discovery document that the code flow uses. The SDK's parser would reject a document for a flaw in any other field.
 *
 * @param userInfoEndpoint not validated, because most sign-ins do not need it
 */
record ProviderMetadata(
        String issuer, URI authorizationEndpoint, URI tokenEndpoint, URI keySet, Optional<String> userInfoEndpoint) {

    /** Throws a {@link ParseException} if a required field is missing. */
    static ProviderMetadata parse(String document) throws ParseException, LoginException {
        Map<String, Object> fields = JSONObjectUtils.parse(document);
        return new ProviderMetadata(
                required(fields, "issuer"),
                url("the authorization endpoint", required(fields, "authorization_endpoint")),
                url("the token endpoint", required(fields, "token_endpoint")),
                url("the key set", required(fields, "jwks_uri")),
                optional(fields, "userinfo_endpoint"));
    }

    static URI url(String what, String text) throws LoginException {
        try {
            return OidcSettings.secureUrl(what, text);
        } catch (IllegalArgumentException e) {
            throw new LoginException(String.valueOf(e.getMessage()));
        }
    }

    private static String required(Map<String, Object> fields, String name) throws ParseException {
        return optional(fields, name).orElseThrow(() -> new ParseException("it has no " + name));
    }

    private static Optional<String> optional(Map<String, Object> fields, String name) {
        return fields.get(name) instanceof String text && !text.isBlank() ? Optional.of(text) : Optional.empty();
    }
}
