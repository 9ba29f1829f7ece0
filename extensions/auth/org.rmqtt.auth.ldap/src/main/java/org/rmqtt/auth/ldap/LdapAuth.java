package org.rmqtt.auth.ldap;

import com.unboundid.ldap.sdk.LDAPException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.rmqtt.api.config.KeySchema;
import org.rmqtt.api.config.Settings;
import org.rmqtt.api.operation.AlarmSource;
import org.rmqtt.api.plugin.PluginFigures;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.Authenticator;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.support.SecurityServices;
import org.rmqtt.api.security.support.ServerOutage;
import org.rmqtt.api.security.support.SlowChecks;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@code rmqtt-auth-ldap}. */
@Component(
        name = LdapAuth.PID,
        service = {PluginFigures.class, AlarmSource.class},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class LdapAuth implements Authenticator, PluginFigures, AlarmSource {
    static final String PID = "org.rmqtt.auth.ldap";
    static final String NAME = "rmqtt-auth-ldap";

    private static final Logger LOG = LoggerFactory.getLogger(LdapAuth.class);

    private final SecurityServices services;
    private final SlowChecks checks = new SlowChecks(NAME);
    private final ServerOutage outage = new ServerOutage(NAME);
    private final ScheduledExecutorService prober = SlowChecks.threads(NAME + "-probe", 1);

    /** Closing a connection writes to the server. */
    private final Executor closer = SlowChecks.threads(NAME + "-close", 1);

    /** Null until there have been settings that can be used. */
    private volatile Setup setup;

    private record Setup(Directory directory, Servers servers) {}

    /** Begins to answer. */
    @Activate
    public LdapAuth(BundleContext context, Map<String, Object> properties) {
        services = new SecurityServices(context, NAME, this);
        modified(properties);
        prober.scheduleWithFixedDelay(
                this::probe, ServerOutage.PROBE_SECONDS, ServerOutage.PROBE_SECONDS, TimeUnit.SECONDS);
    }

    @Modified
    void modified(Map<String, Object> properties) {
        services.configure(() -> {
            LdapConfig config = new Settings(PID).strictlyAs(LdapConfig.class, properties);
            KeySchema.of(LdapConfig.class).read(properties).usable();
            Setup before = setup;
            setup = new Setup(new Directory(config), new Servers(config, services.file(config.tls_ca())));
            checks.setThreads(config.pool__size());
            Optional.ofNullable(before).ifPresent(old -> closer.execute(old.servers()::close));
            if (!setup.servers().isEncrypted()) {
                LOG.warn("Passwords are sent to the LDAP server unencrypted; use an ldaps:// URL or starttls = true");
            }
            return config.priority();
        });
    }

    @Deactivate
    void deactivate() {
        prober.shutdownNow();
        services.close();
        Optional.ofNullable(setup).ifPresent(last -> last.servers().close());
    }

    @Override
    public CompletionStage<AuthDecision> authenticate(ClientInfo client, byte[] password) {
        if (setup == null) {
            return CompletableFuture.completedFuture(AuthDecision.UNAVAILABLE);
        }
        // a bind without a password is anonymous, and succeeds (RFC 4513, 5.1.2)
        if (client.username() == null || client.username().isEmpty() || password == null || password.length == 0) {
            return CompletableFuture.completedFuture(AuthDecision.stranger(client));
        }
        return checks.run(client.source(), password.length, () -> login(client, password));
    }

    private AuthDecision login(ClientInfo client, byte[] password) {
        Setup now = setup;
        try {
            AuthDecision decision =
                    now.servers().use(connection -> now.directory().login(connection, client, password));
            outage.answered();
            return decision;
        } catch (LDAPException e) {
            return outage.failed(describe(e));
        }
    }

    private void probe() {
        try {
            Setup now = setup;
            if (now != null) {
                now.servers().probe();
                outage.probeSucceeded();
            }
        } catch (LDAPException e) {
            outage.probeFailed(describe(e));
        }
    }

    private static String describe(LDAPException e) {
        return e.getResultCode().getName() + ": " + e.getMessage();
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
        return new TreeMap<>(Map.of("auth.ldap.errors", outage.failures(), "auth.ldap.busy", checks.refused()));
    }
}
