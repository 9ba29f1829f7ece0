package org.rmqtt.http.api.login;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.rmqtt.api.config.ConfigScope;
import org.rmqtt.api.login.IdentityProvider;
import org.rmqtt.api.login.Operator;
import org.rmqtt.api.operation.AlarmSource.Condition;
import org.rmqtt.api.operation.AuditLog;
import org.rmqtt.api.time.BrokerTime;
import org.rmqtt.http.api.http.Caller;
import org.rmqtt.http.api.http.MirrorFile;
import org.rmqtt.http.api.http.NodeToken;
import org.rmqtt.http.api.http.Scope;
import org.rmqtt.http.api.http.Tokens;
import org.rmqtt.http.api.node.NodeQueries;
import org.rmqtt.http.api.node.ScopeCommitter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates, resolves and ends logins. Thread-safe; creating and ending wait for the other nodes. */
public final class LoginService {
    private static final Logger AUDIT = LoggerFactory.getLogger(AuditLog.LOGGER);
    private static final String CREDENTIAL = "login";

    private final Accounts accounts;
    private final AccountChanges changes;
    private final LoginStore logins;
    private final Replication replication;
    private final Passwords passwords;
    private final NodeToken nodeToken;
    private final Supplier<Optional<IdentityProvider>> provider;

    /** Reads the accounts and logins of a data directory. */
    public LoginService(
            Path data,
            NodeQueries queries,
            ScopeCommitter committer,
            NodeToken nodeToken,
            Supplier<Optional<IdentityProvider>> provider,
            Executor executor) {
        this.provider = provider;
        this.nodeToken = nodeToken;
        accounts = new Accounts(data.resolve("http-api-accounts"), BrokerTime::millis);
        logins = new LoginStore(data.resolve("http-api-logins"), BrokerTime::millis);
        replication = new Replication(queries, accounts, logins, committer::usesLog, executor);
        changes = new AccountChanges(accounts, committer, replication, queries.self(), System::nanoTime);
        passwords = new Passwords(accounts, System::nanoTime);
    }

    /** The accounts as a part of the cluster configuration. */
    public ConfigScope configScope() {
        return new AccountScope(accounts, changes::refresh);
    }

    public MirrorFile<?> accountFile() {
        return accounts.file();
    }

    public boolean hasAccounts() {
        return !accounts.existing().isEmpty();
    }

    /** Applies what this node has received of the Raft log. Does not block. */
    public void refresh() {
        changes.refresh();
    }

    /** Applies the Raft log, and commits what it lacks; to be called periodically. It may wait for the quorum. */
    public void reconcile() {
        changes.reconcile();
    }

    /** The alarms about changes that are not committed or not persisted. */
    public List<Condition> conditions() {
        return changes.conditions();
    }

    /** Fetches the changes that this node has missed; to be called periodically. */
    public void synchronize() {
        replication.pull();
    }

    /** The person whose login cookie a request carries. */
    public Optional<Caller> caller(UnaryOperator<String> headers) {
        return find(headers).flatMap(this::resolve);
    }

    private Optional<Login> find(UnaryOperator<String> headers) {
        return Cookies.LOGIN.read(headers).map(Tokens::hash).flatMap(logins::find);
    }

    /** Empty if the login has ended, its password or token has changed, or its account or provider is gone. */
    Optional<Caller> resolve(Login login) {
        if (logins.find(login.id()).isEmpty()) {
            return Optional.empty();
        }
        if (login.credential().equals(nodeToken.derive(CREDENTIAL))) {
            return Optional.of(NodeToken.CALLER);
        } else if (login.provider().isEmpty()) {
            return accounts.find(login.name())
                    .filter(account -> account.derive(CREDENTIAL).equals(login.credential()))
                    .map(account -> new Caller(account.name(), account.scope(), Caller.Kind.ACCOUNT));
        }
        return provider()
                .filter(running -> running.name().equals(login.provider()))
                .map(running -> new Caller(login.name(), login.scope(), Caller.Kind.SSO));
    }

    /** Returns the value of the new login's cookie. */
    String signIn(Account account, Duration lifetime, String address) {
        return signIn(account.name(), "", account.derive(CREDENTIAL), account.scope(), lifetime, address);
    }

    /** The same for the holder of a sign-in link. Like this node's token, the login is valid only here. */
    String signInByLink(Duration lifetime, String address) {
        Caller holder = NodeToken.CALLER;
        return signIn(holder.name(), "", nodeToken.derive(CREDENTIAL), holder.scope(), lifetime, address);
    }

    /** The same for the user of an identity provider. No account or token can have a name with parentheses. */
    String signIn(Operator operator, String providerName, Duration lifetime, String address) {
        String name = operator.name() + " (" + providerName + ")";
        return signIn(name, providerName, "", Scope.of(operator.scope()), lifetime, address);
    }

    private String signIn(
            String name, String providerName, String credential, Scope scope, Duration lifetime, String address) {
        String secret = Secrets.generate();
        long now = BrokerTime.millis();
        push(new Login(
                Tokens.hash(secret), name, providerName, credential, scope, now, now + lifetime.toMillis(), false));
        AUDIT.info("Signed in: {} from {}, with scope {}", name, address, scope.word());
        return secret;
    }

    void signOut(String address, UnaryOperator<String> headers) {
        find(headers).ifPresent(login -> {
            push(login.end());
            AUDIT.info("Signed out: {} from {}", login.name(), address);
        });
    }

    /** The browser's next request may go to any node. A node that does not answer in time pulls the change later. */
    private void push(Login login) {
        replication.pushLogins(List.of(login)).toCompletableFuture().join();
    }

    Account account(String name, String password, String address, UnaryOperator<String> headers) {
        return passwords.verify(
                name, password, address, Cookies.DEVICE.read(headers).orElse(""));
    }

    /** Ends all logins of the account. */
    Account changePassword(Account account, String password, String address) {
        Account changed = changes.changeOwnPassword(account, Passwords.hash(password));
        AUDIT.info("Password changed: {} from {}", account.name(), address);
        return changed;
    }

    Optional<IdentityProvider> provider() {
        return provider.get();
    }

    Accounts accounts() {
        return accounts;
    }

    AccountChanges changes() {
        return changes;
    }

    List<Login> logins() {
        return logins.all();
    }

    Replication replication() {
        return replication;
    }
}
