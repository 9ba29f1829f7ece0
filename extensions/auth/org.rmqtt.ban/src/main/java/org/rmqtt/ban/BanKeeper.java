package org.rmqtt.ban;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.osgi.service.metatype.annotations.Designate;
import org.rmqtt.api.access.AccessControl;
import org.rmqtt.api.access.Ban;
import org.rmqtt.api.access.Bans;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.api.config.ClusterConfig;
import org.rmqtt.api.config.ConfigScope;
import org.rmqtt.api.config.Settings;
import org.rmqtt.api.event.BrokerListener;
import org.rmqtt.api.host.Host;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.operation.AlarmKind;
import org.rmqtt.api.operation.AlarmSource;
import org.rmqtt.api.operation.Backup;
import org.rmqtt.api.plugin.PluginFigures;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.Gatekeeper;
import org.rmqtt.api.security.support.SecurityServices;
import org.rmqtt.api.security.support.SlowChecks;
import org.rmqtt.api.time.BrokerTime;
import org.rmqtt.support.file.ExpectedFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@code rmqtt-ban}. One thread changes the table, writes it and talks to other nodes. */
@Component(
        name = BanKeeper.PID,
        service = {Bans.class, PluginFigures.class, Backup.class, AlarmSource.class},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
@Designate(ocd = BanConfig.class)
public final class BanKeeper implements Gatekeeper, Bans, PluginFigures, Backup, AlarmSource {
    static final String PID = "org.rmqtt.ban";
    private static final String NAME = "rmqtt-ban";
    private static final Logger LOG = LoggerFactory.getLogger(BanKeeper.class);
    private static final long UPKEEP_SECONDS = 2;
    private static final long CATCH_UP_MILLIS = 100;
    private static final int CATCH_UP_ROUNDS = 100;
    private static final int MAX_PROPOSED = 1024;

    /** The rest is left to operators. */
    private static final int MAX_BYTES_OF_RULES = BanTable.MAX_BYTES / 2;

    private static final AuthDecision.Deny BANNED = new AuthDecision.Deny(ReasonCode.BANNED, "the client is banned");

    private final BundleContext context;
    private final AccessControl access;
    private final SecurityServices services;
    private final BanFile file;
    private final ExpectedFile expected;
    private final BanTable table = new BanTable();
    private final ScheduledExecutorService thread = SlowChecks.threads(NAME, 1);
    private final BlockingQueue<Ban> proposed = new LinkedBlockingQueue<>(MAX_PROPOSED);
    private final LongAdder refused = new LongAdder();
    private final LongAdder dropped = new LongAdder();
    private volatile BanExchange exchange;
    private volatile boolean isRead;
    private ServiceRegistration<BrokerListener> listening;

    private final ServiceRegistration<ConfigScope> lifts;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL)
    volatile ClusterConfig config;

    private volatile IOException unwritten;

    // confined to the thread
    private boolean isDisconnecting;
    private boolean disconnectsAgain;

    /** Reads the bans and begins to keep clients out. */
    @Activate
    public BanKeeper(BundleContext context, @Reference AccessControl access, Map<String, Object> properties) {
        this.context = context;
        this.access = access;
        file = new BanFile(Host.dataDirectory(context).resolve("bans"));
        expected = new ExpectedFile(file.path(), "lifts its bans", () -> exchange != null);
        expected.check();
        services = new SecurityServices(context, NAME, this);
        modified(properties);
        lifts = context.registerService(
                ConfigScope.class,
                new LiftScope(records -> CompletableFuture.runAsync(() -> takeFromPeer(records), thread)),
                null);
        thread.execute(this::disconnect);
        thread.scheduleWithFixedDelay(this::upkeep, UPKEEP_SECONDS, UPKEEP_SECONDS, TimeUnit.SECONDS);
    }

    @Modified
    void modified(Map<String, Object> properties) {
        services.configure(() -> {
            BanRules rules = new BanRules(new Settings(PID).as(BanConfig.class, properties), this::propose, dropped);
            if (!isRead) {
                file.read().forEach(record -> table.put(record, Integer.MAX_VALUE));
                isRead = true;
                if (file.isBehind()) {
                    unwritten = new IOException("the last write before the plug-in's restart has failed");
                }
            }
            stopListening();
            if (rules.types().length > 0) {
                listening = context.registerService(
                        BrokerListener.class, rules, new Hashtable<>(Map.of(BrokerListener.TYPES, rules.types())));
            }
            return Integer.MAX_VALUE;
        });
    }

    private void stopListening() {
        if (listening != null) {
            listening.unregister();
            listening = null;
        }
    }

    @Deactivate
    void deactivate() throws InterruptedException {
        lifts.unregister();
        stopListening();
        services.close();
        thread.execute(expected::check);
        thread.shutdown();
        if (!thread.awaitTermination(UPKEEP_SECONDS, TimeUnit.SECONDS)) {
            LOG.warn("Shutdown timeout: the ban file {} is still being written", file.path());
        }
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void setNetwork(PeerNetwork network) {
        BanExchange fresh = new BanExchange(network, table, thread, this::takeFromPeer);
        exchange = fresh;
        thread.execute(() -> catchUp(fresh, CATCH_UP_ROUNDS));
    }

    /** A node that was offline asks for the bans as soon as its connections are up, which is before it can join its cluster. */
    private void catchUp(BanExchange others, int rounds) {
        if (others == exchange && rounds > 0 && !others.hasHeardFromAll()) {
            thread.schedule(() -> catchUp(others, rounds - 1), CATCH_UP_MILLIS, TimeUnit.MILLISECONDS);
            others.compare();
        }
    }

    void unsetNetwork(PeerNetwork network) {
        if (exchange.leave(network)) {
            exchange = null;
        }
    }

    @Override
    public Optional<AuthDecision.Deny> bars(ClientInfo client) {
        return refusal(() -> table.bars(client, BrokerTime.millis()));
    }

    @Override
    public Optional<AuthDecision.Deny> barsLink(ClientInfo client) {
        return refusal(() -> table.barsManually(client, BrokerTime.millis()));
    }

    private Optional<AuthDecision.Deny> refusal(BooleanSupplier isBanned) {
        if (!isRead) {
            return Optional.of((AuthDecision.Deny) AuthDecision.UNAVAILABLE);
        }
        if (!isBanned.getAsBoolean()) {
            return Optional.empty();
        }
        refused.increment();
        return Optional.of(BANNED);
    }

    @Override
    public List<Ban> all() {
        return table.inForce(BrokerTime.millis())
                .sorted(Comparator.comparingLong(BanRecord::stamp).reversed())
                .map(BanRecord::ban)
                .toList();
    }

    @Override
    public Optional<Ban> find(Ban.Kind kind, String value) {
        try {
            return table.find(new Ban(kind, value, 0, ""), BrokerTime.millis());
        } catch (IllegalArgumentException noBanCanHaveIt) {
            return Optional.empty();
        }
    }

    @Override
    public CompletionStage<Void> add(Ban ban) {
        return CompletableFuture.completedFuture(ban).thenComposeAsync(this::byHand, thread);
    }

    @Override
    public CompletionStage<Boolean> lift(Ban.Kind kind, String value) {
        return CompletableFuture.completedFuture(new Ban(kind, value, 0, ""))
                .thenComposeAsync(
                        ended -> table.holds(ended, BrokerTime.millis())
                                ? byHand(ended).thenApply(done -> true)
                                : CompletableFuture.completedFuture(false),
                        thread);
    }

    private CompletableFuture<Void> byHand(Ban ban) {
        if (!isRead) {
            throw new IllegalStateException(services.trouble());
        }
        long nowMillis = BrokerTime.millis();
        BanRecord record = table.next(ban, nowMillis);
        ClusterConfig cluster = config;
        if (cluster != null && table.shortens(ban, nowMillis) && LiftScope.requiresLog(cluster, record)) {
            return LiftScope.commit(cluster, record)
                    .toCompletableFuture()
                    .thenComposeAsync(version -> committed(record), thread);
        }
        if (!put(record, BanTable.MAX_BYTES)) {
            throw new IllegalStateException("the ban table is full");
        }
        return publish(record);
    }

    private CompletableFuture<Void> committed(BanRecord record) {
        takeFromPeer(List.of(record));
        if (table.shortens(record.ban(), BrokerTime.millis())) {
            throw new IllegalStateException("the ban was renewed at the same time, and stays in effect");
        }
        return publish(record);
    }

    private CompletableFuture<Void> publish(BanRecord record) {
        CompletableFuture<Void> told = announce(List.of(record));
        if (unwritten != null) {
            throw new IllegalStateException("the change is in effect but not yet persisted on this node: " + unwritten);
        }
        return told;
    }

    @Override
    public CompletionStage<Boolean> propose(Ban ban) {
        if (!isRead || !proposed.offer(ban)) {
            dropped.increment();
            return CompletableFuture.completedFuture(false);
        }
        return CompletableFuture.completedFuture(ban)
                .thenApplyAsync(
                        same -> {
                            takeProposed();
                            return table.find(ban, 0).filter(ban::equals).isPresent();
                        },
                        thread);
    }

    private void takeProposed() {
        long now = BrokerTime.millis();
        List<Ban> bans = new ArrayList<>();
        proposed.drainTo(bans);
        List<BanRecord> made = new ArrayList<>();
        for (Ban ban : bans) {
            BanRecord record = table.next(ban, now);
            if (!table.holds(ban, now) && put(record, MAX_BYTES_OF_RULES)) {
                made.add(record);
            }
        }
        if (!made.isEmpty()) {
            announce(made);
        }
    }

    private void takeFromPeer(List<BanRecord> records) {
        boolean changed = false;
        for (BanRecord record : records) {
            changed |= isRead
                    && table.merge(record, BrokerTime.millis())
                            .map(merged -> put(merged, BanTable.MAX_BYTES))
                            .orElse(false);
        }
        if (changed) {
            disconnect();
            write();
        }
    }

    private boolean put(BanRecord record, int maxBytes) {
        if (!table.put(record, maxBytes)) {
            dropped.increment();
            return false;
        }
        Ban ban = record.ban();
        LOG.info(
                "{} {} {}{}{}",
                ban.untilMillis() == 0 ? "Unbanned" : "Banned",
                ban.kind().word(),
                ban.value(),
                ban.untilMillis() == 0 ? "" : " " + ban.end(),
                ban.reason().isEmpty() ? "" : ": " + ban.reason());
        return true;
    }

    private CompletableFuture<Void> announce(List<BanRecord> records) {
        if (records.stream().map(BanRecord::ban).anyMatch(BanTable::disconnects)) {
            disconnect();
        }
        // before the write, which may hang
        BanExchange others = exchange;
        CompletableFuture<Void> told = others == null ? CompletableFuture.completedFuture(null) : others.tell(records);
        write();
        return told;
    }

    /** One pass over all connections at a time, however many bans come. */
    private void disconnect() {
        disconnectsAgain = isDisconnecting;
        if (!isDisconnecting) {
            isDisconnecting = true;
            access.disconnect(client -> table.disconnects(client, BrokerTime.millis()), BANNED.reasonString())
                    .thenRunAsync(
                            () -> {
                                isDisconnecting = false;
                                if (disconnectsAgain) {
                                    disconnect();
                                }
                            },
                            thread);
        }
    }

    private void write() {
        try {
            file.write(table.all());
            unwritten = null;
        } catch (IOException e) {
            if (unwritten == null) {
                LOG.error("Failed to persist bans to {}, will retry: {}", file.path(), e.toString());
            }
            unwritten = e;
        }
    }

    /** Adds the bans that are in effect, if their file is behind. */
    @Override
    public CompletionStage<?> into(Path directory) {
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        if (unwritten != null) {
                            new BanFile(directory.resolve(file.path().getFileName())).write(table.all());
                        }
                    } catch (IOException e) {
                        throw new UncheckedIOException(e.getMessage(), e);
                    }
                },
                thread);
    }

    private void upkeep() {
        if (!isRead) {
            return;
        }
        table.sweep(BrokerTime.millis());
        if (unwritten != null) {
            write();
        }
        expected.check();
        BanExchange others = exchange;
        if (others != null) {
            // a task of its own: one that fails would not be repeated
            thread.execute(others::compare);
        }
    }

    @Override
    public List<Condition> conditions() {
        return Optional.ofNullable(unwritten)
                .map(failure -> "Bans are not persisted: failed to write " + file.path() + ": " + failure.getMessage())
                .or(expected::loss)
                .map(text -> List.of(new Condition(AlarmKind.CONFIGURATION, "ban file", text)))
                .orElse(List.of());
    }

    @Override
    public String plugin() {
        return NAME;
    }

    @Override
    public Map<String, Long> counters() {
        return new TreeMap<>(Map.of("bans.refused", refused.sum(), "bans.dropped", dropped.sum()));
    }

    @Override
    public Map<String, Long> gauges() {
        return Map.of("bans.active", table.inForce(BrokerTime.millis()).count());
    }
}
