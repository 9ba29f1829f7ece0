package org.rmqtt.auth.file;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.metatype.annotations.Designate;
import org.rmqtt.api.access.Users;
import org.rmqtt.api.config.ConfigScope;
import org.rmqtt.api.config.KeySchema;
import org.rmqtt.api.config.Settings;
import org.rmqtt.api.host.Host;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.operation.AlarmKind;
import org.rmqtt.api.operation.AlarmSource;
import org.rmqtt.api.operation.Backup;
import org.rmqtt.api.plugin.DeliveryInterceptor;
import org.rmqtt.api.plugin.FilterInterceptor;
import org.rmqtt.api.plugin.PluginFigures;
import org.rmqtt.api.plugin.PublishInterceptor;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.Authenticator;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.Grant;
import org.rmqtt.api.security.Verdict;
import org.rmqtt.api.security.support.SecurityServices;
import org.rmqtt.api.security.support.SlowChecks;
import org.rmqtt.support.digest.Sha256;
import org.rmqtt.support.file.UnsavedChanges;
import org.rmqtt.support.hash.HashKind;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@code rmqtt-auth-file}. */
@Component(
        name = FileAuth.PID,
        service = {Users.class, PluginFigures.class, AlarmSource.class, Backup.class},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
@Designate(ocd = FileConfig.class)
public final class FileAuth implements Authenticator, Authorizer, Users, PluginFigures, AlarmSource, Backup {
    static final String PID = "org.rmqtt.auth.file";
    private static final String NAME = "rmqtt-auth-file";
    private static final Logger LOG = LoggerFactory.getLogger(FileAuth.class);
    private static final long LOOK_MILLIS = 100;
    private static final long RETRY_SECONDS = 2;
    private static final int MOST_PROBLEMS = 20;

    /** The attribute that tells by which hash a client was let in. */
    private static final String LINE = "rmqtt-auth-file.line";

    private final BundleContext context;
    private final SecurityServices services;
    private final SlowChecks checks = new SlowChecks(NAME);
    private final ScheduledExecutorService watcher = SlowChecks.threads(NAME + "-watch", 1);

    private final PasswordVerifier verifier = new PasswordVerifier(checks);

    /** Null until a file has been read. */
    private volatile Map<String, PasswordFile.User> users;

    private volatile Map<String, String> hashes = Map.of();

    /** The plug-in has started without a file. Clients that were connected then are not disconnected by the first user. */
    private volatile boolean toleratesStrangers;

    private volatile boolean allowsCertificates;

    /** Removed users that the password file and the overrides still have. They cannot log in, even if {@link #users} has them. */
    private final Set<String> unpersisted;

    /** Why they could not be removed there; empty if nothing has failed. */
    private volatile String persistFailure = "";

    /** The alarm about a password file that has disappeared; empty if there is none. */
    private volatile String fileLoss = "";

    private final FileAuthorizer authorizer = new FileAuthorizer();
    private final List<ServiceRegistration<ConfigScope>> scopes;

    // guarded by this, which no loop asks for
    private PasswordFile file;
    private WatchedFile watched;
    private ServiceRegistration<?> interceptor;
    private final UserOverrides overrides;
    private Map<String, PasswordFile.User> configured = Map.of();
    private PasswordFile configuredFrom;

    /** Committed passwords of existing users that are in effect, but not persisted. The cluster configuration retries the write. */
    private final Map<String, PasswordFile.User> unwritten = new HashMap<>();

    /** Reads the file and begins to watch it. */
    @Activate
    public FileAuth(BundleContext context, Map<String, Object> properties) {
        this.context = context;
        services = new SecurityServices(context, NAME, this);
        Path data = Host.dataDirectory(context);
        overrides = UserOverrides.in(data);
        unpersisted = UnsavedChanges.removals(data.resolve("config/users"));
        modified(properties);
        toleratesStrangers = users == null;
        scopes = Stream.of(new UserScope(), authorizer.scope())
                .map(scope -> context.registerService(ConfigScope.class, scope, null))
                .toList();
        watcher.scheduleWithFixedDelay(this::look, LOOK_MILLIS, LOOK_MILLIS, TimeUnit.MILLISECONDS);
        watcher.scheduleWithFixedDelay(this::retryRemovals, RETRY_SECONDS, RETRY_SECONDS, TimeUnit.SECONDS);
    }

    @Modified
    synchronized void modified(Map<String, Object> properties) {
        services.configure(() -> {
            FileConfig config = new Settings(PID).as(FileConfig.class, properties);
            if (config.password__file().isBlank()) {
                throw new IllegalArgumentException("password_file is empty");
            }
            authorizer.configure(KeySchema.of(FileConfig.class).read(properties).usable(), services::file);
            setIntercepting(ListenerInterceptor.isNeeded(authorizer.listeners()));
            file = new PasswordFile(services.file(config.password__file()));
            watched = new WatchedFile(file.path());
            load();
            allowsCertificates = config.allow__certificates();
            return config.priority();
        });
    }

    private synchronized void setIntercepting(boolean isNeeded) {
        if (isNeeded && interceptor == null) {
            interceptor = context.registerService(
                    Stream.of(PublishInterceptor.class, FilterInterceptor.class, DeliveryInterceptor.class)
                            .map(Class::getName)
                            .toArray(String[]::new),
                    new ListenerInterceptor(authorizer::listenerOf),
                    null);
        } else if (!isNeeded && interceptor != null) {
            interceptor.unregister();
            interceptor = null;
        }
    }

    @Deactivate
    void deactivate() {
        watcher.shutdown();
        scopes.forEach(ServiceRegistration::unregister);
        services.close();
        setIntercepting(false);
    }

    private synchronized void look() {
        if (watched != null && watched.isDue()) {
            load();
        }
        if (authorizer.reload()) {
            verifier.retain(users().values());
            services.changed();
        }
    }

    /** An empty file may be one that is being written. */
    private void recordLoaded(Map<String, PasswordFile.User> before, Set<String> changed) {
        try {
            if (!configured.isEmpty() || !changed.isEmpty()) {
                Map<String, PasswordFile.User> replaced = new HashMap<>(before);
                replaced.keySet().retainAll(changed);
                withdrawn().recordLoaded(configured, replaced);
            }
        } catch (IOException e) {
            LOG.warn(
                    "Failed to record the entries of {}, so the cluster configuration may undo a manual edit: {}",
                    file.path(),
                    e.toString());
        }
    }

    private WithdrawnPasswords withdrawn() {
        return new WithdrawnPasswords(file, Host.dataDirectory(context).resolve("config"));
    }

    private void load() {
        try {
            load(Map.of());
        } catch (IOException e) {
            LOG.warn(
                    "Failed to read password file {}; {}",
                    file.describe(e),
                    users == null ? "no users are loaded yet" : "the previous users remain in effect");
            checkFileLoss();
        }
    }

    private void checkFileLoss() {
        fileLoss = withdrawn().isFileLost()
                ? "The password file " + file.path() + " is missing or unreadable, so a restart or a backup loses its"
                        + " users. Restore it, or create an empty one"
                : "";
    }

    /** Reads the file, and persists those of the changes that it does not have. */
    private void load(Map<String, String> changes) throws IOException {
        AtomicInteger wrong = new AtomicInteger();
        Map<String, PasswordFile.User> parsed = read(!changes.isEmpty(), problem -> {
            if (wrong.incrementAndGet() <= MOST_PROBLEMS) {
                LOG.error("{}", problem);
            }
        });
        overrides.put(changes, parsed);
        checkFileLoss();
        unpersisted.removeAll(changes.keySet());
        unwritten.keySet().removeAll(changes.keySet());
        if (unpersisted.isEmpty()) {
            persistFailure = "";
        }
        if (users == null || watched.isUnchanged()) {
            Map<String, PasswordFile.User> now = overrides.over(parsed);
            Map<String, PasswordFile.User> before = configured;
            configured = parsed;
            configuredFrom = file;
            publish(now);
            recordLoaded(before, changes.keySet());
            LOG.info(
                    "Loaded password file {}: {} users{}",
                    file.path(),
                    users.size(),
                    wrong.get() == 0 ? "" : ", " + wrong + " invalid lines");
        }
    }

    private void publish(Map<String, PasswordFile.User> stored) {
        Map<String, PasswordFile.User> now = new HashMap<>(stored);
        unwritten.forEach(now::replace);
        now.keySet().removeAll(unpersisted);
        users = now;
        hashes = now.entrySet().stream()
                .collect(Collectors.toUnmodifiableMap(
                        Map.Entry::getKey, user -> user.getValue().hash()));
        verifier.retain(now.values());
        services.changed();
    }

    private Map<String, PasswordFile.User> read(boolean isEdit, Consumer<String> problems) throws IOException {
        try {
            return file.parse(watched.read(), problems);
        } catch (NoSuchFileException e) {
            // in a read-only directory, all users may have been added at run time
            if (isEdit || (configured.isEmpty() && !overrides.isEmpty())) {
                return configured;
            }
            throw e;
        }
    }

    private Map<String, PasswordFile.User> users() {
        return Objects.requireNonNullElse(users, Collections.emptyMap());
    }

    @Override
    public CompletionStage<AuthDecision> authenticate(ClientInfo client, byte[] password) {
        if (!services.trouble().isEmpty()) {
            return CompletableFuture.completedFuture(AuthDecision.UNAVAILABLE);
        }
        Optional<ListenerAccess> listener = authorizer.listenerOf(client);
        Optional<AuthDecision> decision = listener.flatMap(access -> access.decideWithoutPassword(client));
        if (decision.isPresent()) {
            return CompletableFuture.completedFuture(decision.get());
        }
        PasswordFile.User user = user(client, listener);
        if (user == null) {
            return CompletableFuture.completedFuture(
                    isAdmittedByCertificate(client) ? AuthDecision.ALLOW : AuthDecision.stranger(client));
        }
        if (password == null || user.kind() == null) {
            return CompletableFuture.completedFuture(AuthDecision.BAD_CREDENTIALS);
        }
        return verifier.verify(client.source(), user, password, allow(user));
    }

    /** For a name that the password file does not have. Until the file has been read, that is not known of any name. */
    private boolean isAdmittedByCertificate(ClientInfo client) {
        return allowsCertificates
                && users != null
                && client.connection().certificate() != null
                && client.username() != null
                && !client.username().isEmpty()
                && !client.claimsName();
    }

    /** Null if the files of the client's listener do not have it. */
    private PasswordFile.User user(ClientInfo client, Optional<ListenerAccess> listener) {
        Map<String, PasswordFile.User> current = users();
        if (client.username() != null && unpersisted.contains(client.username())) {
            current = Collections.emptyMap();
        }
        return listener.isPresent()
                ? listener.get().user(client, current).orElse(null)
                : current.get(client.username());
    }

    @Override
    public boolean looksAtAnonymous() {
        return !authorizer.listeners().isEmpty();
    }

    @Override
    public Optional<String> clientId(ClientInfo client, boolean isAssigned) {
        return authorizer
                .listenerOf(client)
                .map(listener -> listener.clientId(client, isAssigned))
                .orElseGet(() -> Optional.of(client.clientId()));
    }

    private static AuthDecision.Allow allow(PasswordFile.User user) {
        return new AuthDecision.Allow(
                false, new Grant(Map.of(LINE, Sha256.hex(user.hash()).substring(0, 16)), Grant.NEVER, List.of()));
    }

    @Override
    public AuthDecision review(ClientInfo client, boolean letIn) {
        Optional<ListenerAccess> listener = authorizer.listenerOf(client);
        Optional<AuthDecision> decision = listener.flatMap(access -> access.decideWithoutPassword(client));
        if (decision.isPresent()) {
            return decision.get();
        }
        if (users == null && listener.isEmpty()) {
            return Authenticator.super.review(client, letIn);
        }
        PasswordFile.User user = user(client, listener);
        if (user == null && isAdmittedByCertificate(client)) {
            return AuthDecision.ALLOW;
        }
        if (user == null && !letIn) {
            return toleratesStrangers && listener.isEmpty() ? AuthDecision.UNKNOWN : AuthDecision.stranger(client);
        }
        return user != null && allow(user).grant().equals(client.grant())
                ? allow(user)
                : new AuthDecision.Deny(
                        ReasonCode.NOT_AUTHORIZED, "the user was changed or removed in the password file");
    }

    @Override
    public SortedMap<String, String> all() {
        SortedMap<String, String> all = new TreeMap<>();
        users().forEach((name, user) ->
                all.put(name, user.kind() == null ? "none" : user.kind().word()));
        all.keySet().removeAll(unpersisted);
        return all;
    }

    @Override
    public String hash(String password) {
        return HashKind.hash(password);
    }

    @Override
    public void put(String name, String hash) throws IOException {
        edit(Map.of(name, hash));
    }

    @Override
    public void putAll(Map<String, String> newHashes) throws IOException {
        edit(newHashes);
    }

    @Override
    public boolean remove(String name) throws IOException {
        boolean existed = suspend(name);
        return edit(Collections.singletonMap(name, null)) || existed;
    }

    /** Refuses a user without the lock, which a write to a hanging disk may hold. {@link #retryRemovals} then removes it. */
    private boolean suspend(String name) {
        boolean exists = users().containsKey(name);
        if (exists && unpersisted.add(name)) {
            services.changed();
        }
        return exists;
    }

    /** A removal does not depend on reading the withdrawn passwords. */
    synchronized void applyFromCluster(Map<String, String> changes) throws IOException {
        boolean grants = file != null && changes.values().stream().anyMatch(Objects::nonNull);
        Map<String, String> allowed = grants ? withdrawn().filter(changes, configured) : changes;
        if (allowed.size() < changes.size()) {
            LOG.warn(
                    "Ignoring {} passwords of the cluster configuration that were removed from {}: {}. Remove these users through the API, or set their passwords again",
                    changes.size() - allowed.size(),
                    file.path(),
                    changes.keySet().stream()
                            .filter(name -> !allowed.containsKey(name))
                            .limit(MOST_PROBLEMS)
                            .toList());
        }
        unwritten.keySet().removeAll(changes.keySet());
        if (!allowed.isEmpty()) {
            replaceInMemory(allowed);
            edit(allowed);
        }
    }

    /** The old password stops working before any write, which may fail or hang. */
    private void replaceInMemory(Map<String, String> committed) {
        committed.forEach(PasswordFile::check);
        committed.forEach((name, hash) -> {
            if (hash != null && users().containsKey(name)) {
                unwritten.put(name, new PasswordFile.User(hash, HashKind.of(hash)));
            }
        });
        if (!unwritten.isEmpty()) {
            publish(users);
        }
    }

    private synchronized boolean edit(Map<String, String> changes) throws IOException {
        if (file == null) {
            throw new IOException(services.trouble());
        }
        changes.forEach(PasswordFile::check);
        boolean wasThere =
                changes.keySet().stream().anyMatch(name -> users().containsKey(name) || unpersisted.contains(name));
        // a removal takes effect before any write, which may fail or hang
        List<String> removed = changes.keySet().stream()
                .filter(name -> changes.get(name) == null && users().containsKey(name))
                .toList();
        if (!removed.isEmpty()) {
            unpersisted.addAll(removed);
            publish(users);
        }
        try {
            try {
                if (!configured.isEmpty() && file.equals(configuredFrom) && Files.notExists(file.path())) {
                    // a new file would lack the other users
                    throw new NoSuchFileException(file.path().toString());
                }
                wasThere |= file.put(changes);
            } catch (IOException e) {
                boolean mayOverride = e instanceof FileSystemException
                        || changes.values().stream().allMatch(Objects::isNull);
                if (!mayOverride || (Files.exists(file.path()) && !Files.isReadable(file.path()))) {
                    throw e;
                }
                if (persistFailure.isEmpty()) {
                    LOG.info(
                            "Failed to write password file {}; persisting the change in the data directory",
                            file.describe(e));
                }
            }
            load(changes);
            return wasThere;
        } catch (IOException e) {
            if (changes.keySet().stream().noneMatch(name -> changes.get(name) == null && unpersisted.contains(name))) {
                throw new IOException(file.describe(e), e);
            }
            persistFailure =
                    "The removal of a user is in effect but not persisted, so a restart may undo it; retrying: "
                            + file.describe(e);
            throw new IOException(persistFailure, e);
        }
    }

    synchronized void retryRemovals() {
        Map<String, String> removals = new HashMap<>();
        unpersisted.forEach(name -> removals.put(name, null));
        try {
            if (!removals.isEmpty()) {
                edit(removals);
            }
        } catch (IOException e) {
            LOG.debug("Failed to persist the removal of users again", e);
        }
    }

    /** Adds the changes that are in effect but not persisted, as overrides of the password file. */
    @Override
    public CompletionStage<?> into(Path directory) {
        return CompletableFuture.runAsync(() -> copyUnpersisted(directory), watcher);
    }

    private synchronized void copyUnpersisted(Path directory) {
        Map<String, String> changes = new HashMap<>();
        unwritten.forEach((name, user) -> changes.put(name, user.hash()));
        unpersisted.forEach(name -> changes.put(name, null));
        try {
            if (!changes.isEmpty()) {
                overrides.copyTo(directory, changes, configured);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    private final class UserScope implements ConfigScope {
        @Override
        public String name() {
            return "users";
        }

        @Override
        public Map<String, String> values() {
            return hashes;
        }

        @Override
        public void check(Map<String, String> changes) {
            changes.forEach(PasswordFile::check);
        }

        @Override
        public void apply(Map<String, String> changes) throws IOException {
            applyFromCluster(changes);
        }

        @Override
        public void suspend(String key) {
            FileAuth.this.suspend(key);
        }

        /** A file that is missing or unreadable has withdrawn nothing. */
        @Override
        public boolean sharesWithdrawals() {
            return users != null;
        }
    }

    @Override
    public Verdict authorize(ClientInfo client, Action action, String topic, QoS qos, boolean retain) {
        return authorizer.authorize(client, action, topic, retain);
    }

    @Override
    public boolean acceptsFilter(ClientInfo client, String filter, boolean isUnsubscribe) {
        return authorizer
                .listenerOf(client)
                .map(listener -> listener.acceptsFilter(client, filter, isUnsubscribe))
                .orElse(true);
    }

    @Override
    public boolean discardsDeniedWill(ClientInfo client) {
        return authorizer.listenerOf(client).isPresent();
    }

    @Override
    public Stance stance(ClientInfo client, Action action) {
        return authorizer.stance(client, action);
    }

    @Override
    public Predicate<String> readable(ClientInfo client) {
        return authorizer.readable(client);
    }

    @Override
    public List<Condition> conditions() {
        return Stream.of(
                        Map.entry("acl_file", authorizer.rejection()),
                        Map.entry("password_file", persistFailure.isEmpty() ? fileLoss : persistFailure))
                .filter(problem -> !problem.getValue().isEmpty())
                .map(problem -> new Condition(AlarmKind.CONFIGURATION, problem.getKey(), problem.getValue()))
                .toList();
    }

    @Override
    public String plugin() {
        return NAME;
    }

    @Override
    public Map<String, Long> counters() {
        return new TreeMap<>(Map.of("auth.file.busy", checks.refused(), "auth.file.hashes", verifier.hashes()));
    }

    @Override
    public Map<String, Long> gauges() {
        return Map.of("auth.file.users", (long) users().size());
    }
}
