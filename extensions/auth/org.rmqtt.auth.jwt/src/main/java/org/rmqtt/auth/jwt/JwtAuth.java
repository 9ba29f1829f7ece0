package org.rmqtt.auth.jwt;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jose4j.jwk.JsonWebKey;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.metatype.annotations.Designate;
import org.rmqtt.api.config.Settings;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.operation.AlarmKind;
import org.rmqtt.api.operation.AlarmSource;
import org.rmqtt.api.plugin.PluginFigures;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.Authenticator;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.support.SecurityServices;
import org.rmqtt.api.security.support.SlowChecks;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@code rmqtt-auth-jwt}. */
@Component(
        name = JwtAuth.PID,
        service = {PluginFigures.class, AlarmSource.class},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
@Designate(ocd = JwtConfig.class)
public final class JwtAuth implements Authenticator, PluginFigures, AlarmSource {
    static final String PID = "org.rmqtt.auth.jwt";
    private static final String NAME = "rmqtt-auth-jwt";
    private static final Logger LOG = LoggerFactory.getLogger(JwtAuth.class);
    private static final int GOOD_SECRET_CHARS = 32;

    /** Somebody else may know the password; but a name is not taken on trust, since rules go by names. */
    private static final AuthDecision NO_TOKEN =
            new AuthDecision.Unknown(new AuthDecision.Deny(ReasonCode.NOT_AUTHORIZED, "the client sent no JWT"));

    private static final AuthDecision UNKNOWN_SIGNER =
            new AuthDecision.Deny(ReasonCode.NOT_AUTHORIZED, "invalid JWT: the signature does not match any known key");

    /** The attribute that tells which key has made a client a superuser. */
    private static final String SIGNER = "rmqtt-auth-jwt.key";

    private final SecurityServices services;
    private final SlowChecks checks = new SlowChecks(NAME);
    private final ScheduledExecutorService thread = SlowChecks.threads(NAME + "-keys", 1);
    private final LongAdder refused = new LongAdder();

    /** Null until there have been settings that can be used. */
    private volatile Setup setup;

    private record Setup(boolean isInUsername, ClaimRules rules, KeyRing ring) {}

    /** Reads the keys and begins to answer. */
    @Activate
    public JwtAuth(BundleContext context, Map<String, Object> properties) {
        services = new SecurityServices(context, NAME, this);
        modified(properties);
    }

    @Modified
    void modified(Map<String, Object> properties) {
        services.configure(() -> {
            JwtConfig config = new Settings(PID).as(JwtConfig.class, properties);
            Setup before = setup;
            Setup next = new Setup(
                    config.from().equals("username"),
                    new ClaimRules(config, properties),
                    KeyRing.of(config, services::file, thread));
            next.ring.start(before == null ? null : before.ring, services::changed);
            setup = next;
            if (before != null) {
                before.ring.close();
            }
            warn(config);
            return config.priority();
        });
    }

    private static void warn(JwtConfig config) {
        if (!config.validate__claims_exp()) {
            LOG.warn("JWT expiry is not required, because validate_claims.exp is false");
        }
        if (config.jwks().isBlank()
                && config.encrypt().equals("hmac-based")
                && config.hmac__secret().length() < GOOD_SECRET_CHARS) {
            LOG.warn(
                    "Weak JWT secret: hmac_secret has fewer than {} characters and can be brute-forced from a single token",
                    GOOD_SECRET_CHARS);
        }
    }

    @Deactivate
    void deactivate() {
        services.close();
        if (setup != null) {
            setup.ring.close();
        }
    }

    /** MQTT 5.0 has passwords without a user name. */
    @Override
    public boolean looksAtAnonymous() {
        return true;
    }

    /** RMQTT's clients send their token that way. */
    @Override
    public boolean acceptsPasswordWithoutUsername() {
        return true;
    }

    @Override
    public CompletionStage<AuthDecision> authenticate(ClientInfo client, byte[] password) {
        Setup now = setup;
        if (now == null) {
            return CompletableFuture.completedFuture(AuthDecision.UNAVAILABLE);
        }
        String text = now.isInUsername
                ? Objects.requireNonNullElse(client.username(), "")
                : password == null ? "" : new String(password, UTF_8);
        Token token = Token.of(text.strip()).orElse(null);
        if (token == null) {
            boolean isAnonymous = client.username() == null && (password == null || password.length == 0);
            return CompletableFuture.completedFuture(isAnonymous ? AuthDecision.UNKNOWN : NO_TOKEN);
        }
        return verify(token, text.length(), client, now);
    }

    /** A token that no key verifies is checked again after a reload, because a provider may rotate a key and keep its id. */
    private CompletionStage<AuthDecision> verify(Token token, int bytes, ClientInfo client, Setup now) {
        Supplier<AuthDecision> check = () -> check(token, client, now);
        return checks.run(client.source(), bytes, check)
                .andThen(first -> {
                    boolean lacksKey = first.equals(UNKNOWN_SIGNER) || first.equals(AuthDecision.OUTAGE);
                    return lacksKey && now.ring.isReloadable()
                            ? checks.run(client.source(), bytes, now.ring.renew(), check)
                            : CompletableFuture.completedFuture(first);
                })
                .andThen(decision -> {
                    if (decision.equals(UNKNOWN_SIGNER)) {
                        refused.increment();
                    }
                    return CompletableFuture.completedFuture(decision);
                });
    }

    private AuthDecision check(Token token, ClientInfo client, Setup now) {
        List<JsonWebKey> keys = now.ring.keys();
        if (keys.isEmpty()) {
            return AuthDecision.OUTAGE;
        }
        JsonWebKey signer = token.signer(keys).orElse(null);
        if (signer == null) {
            return UNKNOWN_SIGNER;
        }
        try {
            Map<String, Object> claims = new HashMap<>(token.claims());
            if (claims.containsKey("superuser")) {
                claims.put(SIGNER, thumbprint(signer));
            }
            return now.rules.allow(claims, client, System.currentTimeMillis());
        } catch (IllegalArgumentException e) {
            refused.increment();
            return new AuthDecision.Deny(ReasonCode.NOT_AUTHORIZED, "invalid JWT: " + e.getMessage());
        }
    }

    private static String thumbprint(JsonWebKey key) {
        return key.calculateBase64urlEncodedThumbprint("SHA-256");
    }

    /** A key that is withdrawn disconnects nobody, but takes back all rights that go past the rules. */
    @Override
    public AuthDecision review(ClientInfo client, boolean letIn) {
        List<JsonWebKey> keys = letIn && client.superuser() && setup != null ? setup.ring.keys() : List.of();
        boolean isWithdrawn = !keys.isEmpty()
                && keys.stream()
                        .noneMatch(key -> thumbprint(key)
                                .equals(client.grant().attributes().get(SIGNER)));
        return isWithdrawn
                ? new AuthDecision.Allow(false, client.grant(), null, client.isUsernameVerified())
                : Authenticator.super.review(client, letIn);
    }

    @Override
    public List<Condition> conditions() {
        Setup now = setup;
        String trouble = now == null ? "" : now.ring.trouble();
        return trouble.isEmpty() ? List.of() : List.of(new Condition(AlarmKind.AUTHENTICATION, NAME, trouble));
    }

    @Override
    public String plugin() {
        return NAME;
    }

    @Override
    public Map<String, Long> counters() {
        return new TreeMap<>(Map.of("auth.jwt.refused", refused.sum(), "auth.jwt.busy", checks.refused()));
    }
}
