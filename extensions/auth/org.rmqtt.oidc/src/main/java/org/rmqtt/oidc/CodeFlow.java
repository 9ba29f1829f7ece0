package org.rmqtt.oidc;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.source.ImmutableJWKSet;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jwt.JWT;
import com.nimbusds.oauth2.sdk.AuthorizationCode;
import com.nimbusds.oauth2.sdk.AuthorizationCodeGrant;
import com.nimbusds.oauth2.sdk.ErrorObject;
import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.ResponseType;
import com.nimbusds.oauth2.sdk.Scope;
import com.nimbusds.oauth2.sdk.TokenRequest;
import com.nimbusds.oauth2.sdk.TokenResponse;
import com.nimbusds.oauth2.sdk.auth.ClientAuthentication;
import com.nimbusds.oauth2.sdk.auth.ClientSecretBasic;
import com.nimbusds.oauth2.sdk.auth.ClientSecretPost;
import com.nimbusds.oauth2.sdk.auth.Secret;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.id.Issuer;
import com.nimbusds.oauth2.sdk.id.State;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import com.nimbusds.openid.connect.sdk.AuthenticationRequest;
import com.nimbusds.openid.connect.sdk.Nonce;
import com.nimbusds.openid.connect.sdk.OIDCTokenResponseParser;
import com.nimbusds.openid.connect.sdk.UserInfoRequest;
import com.nimbusds.openid.connect.sdk.claims.UserInfo;
import com.nimbusds.openid.connect.sdk.token.OIDCTokens;
import com.nimbusds.openid.connect.sdk.validators.IDTokenValidator;
import java.net.URI;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.login.IdentityProvider.Attempt;
import org.rmqtt.api.login.LoginException;
import org.rmqtt.api.login.Operator;

/**
 * The authorization code flow with PKCE. It caches nothing: sign-ins are rare, and so each one sees the provider's current endpoints and
 * keys. Thread-safe; blocks.
 */
final class CodeFlow {
    private static final int MAX_QUOTED_CHARS = 200;

    private final OidcSettings settings;
    private final ProviderClient client;
    private final ClientID clientId;

    CodeFlow(OidcSettings settings, ProviderClient client) {
        this.settings = settings;
        this.client = client;
        clientId = new ClientID(settings.config().client__id());
    }

    URI begin(Attempt attempt) throws LoginException {
        Scope scope = Scope.parse("openid " + String.join(" ", settings.config().oauth__scopes()));
        return new AuthenticationRequest.Builder(ResponseType.CODE, scope, clientId, attempt.callback())
                .endpointURI(discover().authorizationEndpoint())
                .state(new State(attempt.state()))
                .nonce(nonce(attempt))
                .codeChallenge(verifier(attempt), CodeChallengeMethod.S256)
                .build()
                .toURI();
    }

    Operator finish(Attempt attempt, Map<String, String> parameters) throws LoginException {
        String code = parameters.getOrDefault("code", "");
        if (code.isBlank()) {
            throw new LoginException("the provider refused the sign-in: "
                    + quote(parameters.getOrDefault("error", "it sent no code"), parameters.get("error_description")));
        }
        ProviderMetadata provider = discover();
        OIDCTokens tokens = redeem(provider, attempt, code);
        Claims idToken = new Claims(validate(provider, tokens.getIDToken(), attempt));
        return new OperatorMapper(settings).map(idToken, () -> userInfo(provider, tokens, idToken.subject()));
    }

    private ProviderMetadata discover() throws LoginException {
        URI url = URI.create(settings.issuer() + "/.well-known/openid-configuration");
        try {
            ProviderMetadata provider = ProviderMetadata.parse(client.get("the discovery document", url));
            if (!provider.issuer().replaceFirst("/+$", "").equals(settings.issuer())) {
                throw new LoginException(
                        "the provider calls itself " + provider.issuer() + ", but issuer is " + settings.issuer());
            }
            return provider;
        } catch (ParseException e) {
            throw new LoginException(
                    url + " is not an OpenID Connect discovery document: " + quote(e.getMessage(), null));
        }
    }

    private OIDCTokens redeem(ProviderMetadata provider, Attempt attempt, String code) throws LoginException {
        String method = settings.config().client__auth__method();
        Secret secret = new Secret(settings.config().client__secret());
        ClientAuthentication authentication = method.equals("client_secret_post")
                ? new ClientSecretPost(clientId, secret)
                : new ClientSecretBasic(clientId, secret);
        AuthorizationCodeGrant grant =
                new AuthorizationCodeGrant(new AuthorizationCode(code), attempt.callback(), verifier(attempt));
        HTTPResponse http = client.send(
                "the token endpoint",
                new TokenRequest.Builder(provider.tokenEndpoint(), authentication, grant)
                        .build()
                        .toHTTPRequest());
        TokenResponse response;
        try {
            response = OIDCTokenResponseParser.parse(http);
        } catch (ParseException mayQuoteTokens) {
            throw new LoginException("the token endpoint returned an invalid response");
        }
        if (!response.indicatesSuccess()) {
            ErrorObject error = response.toErrorResponse().getErrorObject();
            String description = Objects.toString(error.getDescription(), "")
                    .replace(secret.getValue(), "***")
                    .replace(code, "***");
            String why = quote(Objects.toString(error.getCode(), "status " + http.getStatusCode()), description);
            boolean isClient = http.getStatusCode() == HTTPResponse.SC_UNAUTHORIZED || why.matches("\\w+_client.*");
            throw new LoginException(
                    isClient
                            ? "the provider rejected the client: " + why
                                    + "; check client_id, client_secret and client_auth_method, which is " + method
                            : "the token endpoint rejected the code: " + why);
        }
        if (response.toSuccessResponse().getTokens() instanceof OIDCTokens tokens && tokens.getIDToken() != null) {
            return tokens;
        }
        throw new LoginException("the provider sent no ID token; allow the scope openid for the client");
    }

    /** Checks the signature, issuer, audience, times and nonce, and returns the claims. */
    private Map<String, Object> validate(ProviderMetadata provider, JWT token, Attempt attempt) throws LoginException {
        if (!JWSAlgorithm.Family.RSA.contains(token.getHeader().getAlgorithm())
                && !JWSAlgorithm.Family.EC.contains(token.getHeader().getAlgorithm())) {
            throw new LoginException(
                    "the ID token uses the algorithm " + token.getHeader().getAlgorithm()
                            + "; configure the provider to sign it with RSA or ECDSA, without encryption");
        }
        try {
            JWKSet keys = JWKSet.parse(client.get("the key set", provider.keySet()));
            IDTokenValidator validator = new IDTokenValidator(
                    new Issuer(provider.issuer()),
                    clientId,
                    new JWSVerificationKeySelector<>(JWSAlgorithm.Family.SIGNATURE, new ImmutableJWKSet<>(keys)),
                    null);
            Map<String, Object> claims =
                    validator.validate(token, nonce(attempt)).toJSONObject();
            if (claims.get("azp") != null && !clientId.getValue().equals(claims.get("azp"))) {
                throw new BadJOSEException("It was issued to another client (azp)");
            } else if (claims.get("nbf") instanceof Number notBefore
                    && notBefore.longValue() > Instant.now().getEpochSecond() + validator.getMaxClockSkew()) {
                throw new BadJOSEException("Its nbf is ahead of the current time");
            }
            return claims;
        } catch (java.text.ParseException e) {
            throw new LoginException("the key set at " + provider.keySet() + " is invalid: " + e.getMessage());
        } catch (BadJOSEException | JOSEException e) {
            String why = quote(e.getMessage(), null);
            throw new LoginException("the ID token is invalid: " + why
                    + (why.matches("Expired.*|.*ahead of.*")
                            ? "; compare the clocks of the node and the provider"
                            : ""));
        }
    }

    private Claims userInfo(ProviderMetadata provider, OIDCTokens tokens, String subject) throws LoginException {
        if (provider.userInfoEndpoint().isEmpty()) {
            return new Claims(Map.of());
        }
        String what = "the UserInfo endpoint";
        URI url = ProviderMetadata.url(what, provider.userInfoEndpoint().get());
        HTTPResponse response = client.send(what, new UserInfoRequest(url, tokens.getAccessToken()).toHTTPRequest());
        try {
            response.ensureStatusCode(HTTPResponse.SC_OK);
            UserInfo info = UserInfo.parse(response.getBody());
            if (!info.getSubject().getValue().equals(subject)) {
                throw new LoginException("the UserInfo endpoint describes another user than the ID token");
            }
            return new Claims(info.toJSONObject());
        } catch (ParseException e) {
            throw new LoginException(
                    "the UserInfo endpoint returned no JSON claims (status " + response.getStatusCode() + ")");
        }
    }

    private static String quote(@Nullable String error, @Nullable String description) {
        String text = error + (description == null || description.isEmpty() ? "" : " (" + description + ")");
        return text.length() > MAX_QUOTED_CHARS ? text.substring(0, MAX_QUOTED_CHARS) + "..." : text;
    }

    private static Nonce nonce(Attempt attempt) {
        return new Nonce(derive("nonce", attempt));
    }

    private static CodeVerifier verifier(Attempt attempt) {
        return new CodeVerifier(derive("verifier", attempt));
    }

    private static String derive(String purpose, Attempt attempt) {
        try {
            byte[] input = (purpose + " " + attempt.secret()).getBytes(UTF_8);
            return Base64URL.encode(MessageDigest.getInstance("SHA-256").digest(input))
                    .toString();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
