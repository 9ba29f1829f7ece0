package org.rmqtt.http.api;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jetbrains.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.rmqtt.alarms.service.NodeSetup;
import org.rmqtt.api.config.ClusterConfig;
import org.rmqtt.api.config.ConfigScope;
import org.rmqtt.api.config.ScopeLog;
import org.rmqtt.api.login.IdentityProvider;
import org.rmqtt.api.login.Logins;
import org.rmqtt.api.operation.AlarmSource;
import org.rmqtt.api.operation.AuditLog;
import org.rmqtt.api.operation.Backup;
import org.rmqtt.api.time.BrokerTime;
import org.rmqtt.http.api.endpoints.TokenEndpoints;
import org.rmqtt.http.api.http.ApiGate;
import org.rmqtt.http.api.http.Audit;
import org.rmqtt.http.api.http.NodeToken;
import org.rmqtt.http.api.http.TokenScope;
import org.rmqtt.http.api.http.Tokens;
import org.rmqtt.http.api.login.AccountEndpoints;
import org.rmqtt.http.api.login.LoginService;
import org.rmqtt.http.api.login.OperatorLogins;
import org.rmqtt.http.api.login.SignInLinks;
import org.rmqtt.http.api.login.TokenChanges;
import org.rmqtt.http.api.node.AccessFileWatch;
import org.rmqtt.http.api.node.FirstJoin;
import org.rmqtt.http.api.node.ScopeCommitter;
import org.rmqtt.support.file.RecentRows;

/** Who may use the API: tokens, accounts and logins, and the audit log. */
@Component(service = LoginComponent.class)
public final class LoginComponent extends Feature {
    final Tokens tokens;
    final LoginService logins;
    final SignInLinks links;
    final ApiGate gate;
    final Audit audit;
    /** It has its own thread, because it waits for the quorum. */
    private final ScheduledThreadPoolExecutor reconciler =
            new ScheduledThreadPoolExecutor(1, ApiContext.daemons("rmqtt-http-api-access"));

    private final AtomicReference<IdentityProvider> identityProvider = new AtomicReference<>();
    private final TokenChanges tokenChanges;
    private final FirstJoin firstJoin;
    private final NodeToken nodeToken;
    private final AccessFileWatch accessFiles;
    private boolean admittedAnonymous;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL)
    private volatile @Nullable ClusterConfig clusterConfig;

    /** Reads the tokens and accounts. */
    @Activate
    public LoginComponent(@Reference ApiContext api, @Reference ScopeLog log) {
        super(api);
        BooleanSupplier isRaftListed = new NodeSetup(api.configurations, api.config)::isRaftListed;
        nodeToken = new NodeToken(api.data);
        links = new SignInLinks(nodeToken, System::nanoTime);
        tokens = new Tokens(api.data.resolve("http-api-tokens"), api.settings.token(), BrokerTime::millis);
        tokenChanges = new TokenChanges(tokens, new ScopeCommitter(log, isRaftListed), api.queries, api.executor);
        logins = new LoginService(
                api.data,
                api.queries,
                new ScopeCommitter(log, isRaftListed),
                nodeToken,
                () -> Optional.ofNullable(identityProvider.get()),
                api.executor);
        firstJoin = new FirstJoin(
                api.data,
                log,
                new ScopeCommitter(log, isRaftListed)::usesLog,
                this::refreshAccess,
                List.of(tokens.file(), logins.accountFile()));
        accessFiles =
                new AccessFileWatch(tokens.file().path(), logins.accountFile().path(), log::isAvailable);
        gate = new ApiGate(
                nodeToken,
                tokens,
                () -> api.settings.allowsAnonymous() && !logins.hasAccounts(),
                logins::caller,
                () -> refreshAccess(Duration.ofSeconds(2)),
                firstJoin::check);
        RecentRows<JsonObject> changes = Audit.rows(api.data.resolve("http-api-audit"));
        audit = new Audit(api.runtime.nodeId(), changes);
        new TokenEndpoints(api.queries, tokens, changes, tokenChanges).addTo(endpoints);
        new AccountEndpoints(logins, () -> api.settings.allowsAnonymous() && tokens.isEmpty()).addTo(endpoints);
        try {
            start(log);
        } catch (RuntimeException e) {
            deactivate();
            throw e;
        }
    }

    private void start(ScopeLog log) {
        register(AuditLog.class, audit, Map.of());
        register(
                ConfigScope.class,
                new TokenScope(tokens, () -> log.read(TokenScope.NAME).version()),
                Map.of());
        register(ConfigScope.class, logins.configScope(), Map.of());
        register(Backup.class, this::backUpAccess, Map.of());
        register(Logins.class, new OperatorLogins(gate, logins, firstJoin::isComplete), Map.of());
        register(AlarmSource.class, this::conditions, Map.of());
        logins.refresh();
        var unused = reconciler.scheduleWithFixedDelay(this::reconcile, 0, 1, TimeUnit.SECONDS);
    }

    private List<AlarmSource.Condition> conditions() {
        return Stream.of(logins.conditions(), tokenChanges.conditions(), accessFiles.conditions())
                .flatMap(List::stream)
                .toList();
    }

    @Override
    synchronized void configure() {
        tokens.configure(api.settings.token());
        tokens.checkStrength(api.settings.token());
    }

    /** Called by the reconciler only. */
    private void logAnonymousAccess() {
        boolean admitsAnonymous = gate.admitsAnonymous();
        if (admitsAnonymous && !admittedAnonymous) {
            ApiContext.LOG.warn("The HTTP API accepts local requests without authentication: http_allow_anonymous is"
                    + " true, and there is no token or account. Every user of this machine is an administrator");
        }
        admittedAnonymous = admitsAnonymous;
    }

    @Override
    void poll() {
        logins.synchronize();
        tokenChanges.pull();
    }

    /** Adds the changes that are in effect, but not persisted. */
    private CompletionStage<?> backUpAccess(Path directory) {
        try {
            tokens.file().copyIfBehind(directory);
            logins.accountFile().copyIfBehind(directory);
            return CompletableFuture.completedFuture(null);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Returns false if the main token may be outdated. It needs the thread of the cluster configuration, which may be waiting for a disk. */
    private boolean refreshAccess(Duration timeout) {
        ClusterConfig config = clusterConfig;
        boolean isApplied = config != null
                && config.whenApplied(0)
                        .toCompletableFuture()
                        .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                        .handle((done, failure) -> failure == null)
                        .join();
        logins.refresh();
        tokenChanges.refresh();
        return isApplied;
    }

    private void reconcile() {
        try {
            nodeToken.refresh();
            accessFiles.check();
            firstJoin.reconcile();
            logAnonymousAccess();
            logins.reconcile();
            tokenChanges.reconcile();
        } catch (RuntimeException e) {
            if (!reconciler.isShutdown()) {
                ApiContext.LOG.warn("Failed to reconcile the accounts and API tokens with the cluster", e);
            }
        }
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void setIdentityProvider(IdentityProvider provider) {
        identityProvider.set(provider);
    }

    void unsetIdentityProvider(IdentityProvider provider) {
        identityProvider.compareAndSet(provider, null);
    }

    @Override
    void deactivate() {
        super.deactivate();
        reconciler.shutdownNow();
        accessFiles.check();
    }
}
