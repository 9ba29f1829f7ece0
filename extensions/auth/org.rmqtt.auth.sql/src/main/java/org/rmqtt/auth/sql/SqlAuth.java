package org.rmqtt.auth.sql;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.rmqtt.api.config.ConfigValues;
import org.rmqtt.api.config.KeySchema;
import org.rmqtt.api.config.Settings;
import org.rmqtt.api.operation.AlarmSource;
import org.rmqtt.api.plugin.PluginFigures;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.Authenticator;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.Grant;
import org.rmqtt.api.security.support.SecurityServices;
import org.rmqtt.api.security.support.ServerOutage;
import org.rmqtt.api.security.support.SlowChecks;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@code rmqtt-auth-sql}. */
@Component(
        name = SqlAuth.PID,
        service = {PluginFigures.class, AlarmSource.class},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class SqlAuth implements Authenticator, PluginFigures, AlarmSource {
    static final String PID = "org.rmqtt.auth.sql";
    static final String NAME = "rmqtt-auth-sql";

    private static final Logger LOG = LoggerFactory.getLogger(SqlAuth.class);

    private final SecurityServices services;
    private final SlowChecks checks = new SlowChecks(NAME);
    private final ServerOutage outage = new ServerOutage(NAME);
    private final ScheduledExecutorService prober = SlowChecks.threads(NAME + "-probe", 1);

    /** Closing a pool waits for its connection attempts. */
    private final Executor closer = SlowChecks.threads(NAME + "-close", 1);

    private final LongAdder cached = new LongAdder();
    private final LongAdder evicted = new LongAdder();

    /** Hashes are computed on fewer threads than wait for the database, so that the session loops keep their processors. */
    private final SlowChecks hashes = new SlowChecks(NAME + "-hash");

    /** Null until there have been settings that can be used. */
    private volatile Setup setup;

    private record Setup(Database database, AccountCache cache, boolean disconnects) {}

    /** Begins to answer. */
    @Activate
    public SqlAuth(BundleContext context, Map<String, Object> properties) {
        services = new SecurityServices(context, NAME, this);
        modified(properties);
        prober.scheduleWithFixedDelay(
                this::probe, ServerOutage.PROBE_SECONDS, ServerOutage.PROBE_SECONDS, TimeUnit.SECONDS);
    }

    @Modified
    void modified(Map<String, Object> properties) {
        services.configure(() -> {
            SqlConfig config = new Settings(PID).strictlyAs(SqlConfig.class, properties);
            KeySchema.of(SqlConfig.class).read(properties).usable();
            Setup before = setup;
            setup = new Setup(
                    new Database(config),
                    new AccountCache(ConfigValues.parseDuration(config.cache__ttl()), evicted::increment),
                    config.disconnect__if__pub__rejected());
            checks.setThreads(config.pool__size());
            Optional.ofNullable(before).ifPresent(old -> closer.execute(old.database()::close));
            return config.priority();
        });
    }

    @Deactivate
    void deactivate() {
        prober.shutdownNow();
        services.close();
        Optional.ofNullable(setup).ifPresent(last -> last.database().close());
    }

    @Override
    public CompletionStage<AuthDecision> authenticate(ClientInfo client, byte[] password) {
        Setup now = setup;
        if (now == null) {
            return CompletableFuture.completedFuture(AuthDecision.UNAVAILABLE);
        } else if (client.username() == null || password == null) {
            return CompletableFuture.completedFuture(AuthDecision.stranger(client));
        }
        Account known = cachedAccount(client, now);
        if (known != null && now.database().isUnreachable()) {
            // waiting for the timeout would occupy a thread for each client
            return hashes.run(
                    client.source(), password.length, () -> guarded(client, () -> allowUnverified(client, known, now)));
        }
        AtomicReference<Account> found = new AtomicReference<>();
        return checks.run(client.source(), password.length, () -> guarded(client, () -> find(client, found)))
                .andThen(decision -> found.get() == null
                        ? CompletableFuture.completedFuture(decision)
                        : hashes.run(
                                client.source(),
                                password.length + (int) Math.min(found.get().bytes(), 1 << 20),
                                () -> guarded(client, () -> check(client, password, found.get(), now))));
    }

    private static Account cachedAccount(ClientInfo client, Setup now) {
        return now.cache().get(now.database().parameters(client), client.password());
    }

    /** Sets the account if its hash has to be computed, or else returns the decision. */
    private AuthDecision find(ClientInfo client, AtomicReference<Account> found) {
        Setup now = setup;
        try {
            Account row = now.database().find(client);
            outage.answered();
            Account account = row != null && row.isNamed(client.username()) ? row : null;
            now.cache().invalidate(now.database().parameters(client), account);
            Account known = cachedAccount(client, now);
            if (account != null && known != null && known.hasHashOf(account)) {
                cached.increment();
                return allow(client, account, now);
            }
            found.set(account);
            return AuthDecision.stranger(client);
        } catch (SQLException e) {
            AuthDecision refusal = outage.failed(describe(e));
            Account known = cachedAccount(client, now);
            return known == null ? refusal : allowUnverified(client, known, now);
        }
    }

    /** The user may have been deleted meanwhile, so the connection expires. */
    private AuthDecision allowUnverified(ClientInfo client, Account known, Setup now) {
        cached.increment();
        return known.allow(client, now.disconnects(), now.cache().deadlineMillis());
    }

    private static AuthDecision check(ClientInfo client, byte[] password, Account account, Setup now) {
        return account.hasPassword(password) ? allow(client, account, now) : AuthDecision.BAD_CREDENTIALS;
    }

    private static AuthDecision allow(ClientInfo client, Account account, Setup now) {
        AuthDecision allow = account.allow(client, now.disconnects(), Grant.NEVER);
        now.cache().put(now.database().parameters(client), client.password(), account);
        return allow;
    }

    private void probe() {
        Setup now = setup;
        try {
            if (now != null) {
                now.database().probe();
                outage.probeSucceeded();
            }
        } catch (SQLException e) {
            // a reconfiguration closes the previous pool
            if (now == setup) {
                outage.probeFailed(describe(e));
            }
        }
    }

    private static String describe(SQLException e) {
        return e.getCause() == null
                ? e.getMessage()
                : e.getMessage() + ": " + e.getCause().getMessage();
    }

    /** A row that cannot be used refuses its user, and nobody else. */
    private static AuthDecision guarded(ClientInfo client, Supplier<AuthDecision> decision) {
        try {
            return decision.get();
        } catch (IllegalArgumentException e) {
            LOG.warn(
                    "Authentication failed for client {}: invalid account data: {}", client.clientId(), e.getMessage());
            return AuthDecision.BAD_CREDENTIALS;
        }
    }

    @Override
    public List<Condition> conditions() {
        return outage.conditions();
    }

    @Override
    public String plugin() {
        return NAME;
    }

    @Override
    public Map<String, Long> counters() {
        return new TreeMap<>(Map.of(
                "auth.sql.errors",
                outage.failures(),
                "auth.sql.busy",
                checks.refused() + hashes.refused(),
                "auth.sql.cached",
                cached.sum(),
                "auth.sql.evicted",
                evicted.sum()));
    }
}
