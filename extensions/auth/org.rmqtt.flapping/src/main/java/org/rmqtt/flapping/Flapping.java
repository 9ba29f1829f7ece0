package org.rmqtt.flapping;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.jetbrains.annotations.Nullable;
import org.osgi.framework.Constants;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.metatype.annotations.Designate;
import org.rmqtt.api.access.Ban;
import org.rmqtt.api.access.Bans;
import org.rmqtt.api.access.FlappingBans;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.config.KeySchema;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.event.BrokerEvent;
import org.rmqtt.api.event.BrokerListener;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.plugin.PluginFigures;
import org.rmqtt.api.plugin.Readiness;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.Gatekeeper;
import org.rmqtt.api.time.BrokerTime;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@code rmqtt-flapping}. It is the last gatekeeper, so attempts during a ban or while the node refuses all clients do not count. */
@Component(
        name = "org.rmqtt.flapping",
        immediate = true,
        configurationPolicy = ConfigurationPolicy.REQUIRE,
        property = {
            BrokerListener.TYPES + "=ConnectRefused",
            Constants.SERVICE_RANKING + ":Integer=" + Integer.MIN_VALUE
        })
@Designate(ocd = FlappingConfig.class)
public final class Flapping implements Gatekeeper, BrokerListener, FlappingBans, PluginFigures, Readiness {
    private static final Logger LOG = LoggerFactory.getLogger(Flapping.class);
    private static final KeySchema SCHEMA = KeySchema.of(FlappingConfig.class);
    private static final String TOO_OFTEN = "the client is banned for connecting too often";

    private record Policy(Table settings, List<Rule> rules, int maxKeys) {
        static Policy of(Map<String, Object> properties) {
            Table settings = SCHEMA.read(properties).usable();
            return new Policy(settings, Rule.all(settings), settings.number("max_track"));
        }
    }

    private final Map<Ban.Kind, AttemptWindows> windows = new ConcurrentHashMap<>();

    private final LongAdder banned = new LongAdder();
    private final LongAdder refused = new LongAdder();
    private final AtomicLong peak = new AtomicLong();
    private final AtomicBoolean hasWarned = new AtomicBoolean();
    private final Announcer announcer;
    private volatile Policy policy;

    /** Optional, because a gatekeeper that lacks a required service keeps all clients out. */
    @Reference(cardinality = ReferenceCardinality.OPTIONAL)
    private volatile @Nullable Bans bans;

    /** Starts to count. */
    @Activate
    public Flapping(@Reference BrokerRuntime runtime, Map<String, Object> properties) {
        announcer = new Announcer(runtime);
        policy = Policy.of(properties);
    }

    @Modified
    void modified(Map<String, Object> properties) {
        try {
            policy = Policy.of(properties);
        } catch (IllegalArgumentException e) {
            LOG.error("{}; the previous settings remain in effect", e.getMessage());
        }
    }

    @Override
    public Optional<AuthDecision.Deny> bars(ClientInfo client) {
        return Optional.empty();
    }

    @Override
    public Optional<AuthDecision.Deny> barsAttempt(ClientInfo client) {
        Policy current = policy;
        Bans list = bans;
        if (list == null) {
            if (!hasWarned.getAndSet(true)) {
                LOG.warn("rmqtt-flapping counts no connection attempts while rmqtt-ban is stopped");
            }
            return Optional.empty();
        }
        for (Rule rule : current.rules()) {
            if (isOverLimit(current, rule, list, client)) {
                refused.increment();
                return Optional.of(new AuthDecision.Deny(ReasonCode.BANNED, TOO_OFTEN));
            }
        }
        return Optional.empty();
    }

    private boolean isOverLimit(Policy current, Rule rule, Bans list, ClientInfo client) {
        String key = Rule.key(rule.kind(), client);
        if (key == null || rule.exempt().test(client)) {
            return false;
        }
        long now = BrokerTime.millis();
        AttemptWindows dimension = windows.computeIfAbsent(rule.kind(), kind -> new AttemptWindows());
        AttemptWindows.Verdict verdict = dimension.count(key, rule, current.maxKeys(), now);
        if (verdict == AttemptWindows.Verdict.LIMIT_REACHED) {
            Ban ban = BanReasons.ban(rule, key, client, now);
            list.propose(ban).whenComplete((isCreated, failure) -> {
                dimension.reset(key);
                if (failure == null && isCreated) {
                    banned.increment();
                    announcer.banned(current.settings(), rule, ban, client);
                }
            });
        }
        return verdict != AttemptWindows.Verdict.BELOW_LIMIT;
    }

    /** Counts the attempts that {@code rmqtt-ban} refuses because of this plug-in. */
    @Override
    public void onEvent(BrokerEvent event) {
        if (event instanceof BrokerEvent.ConnectRefused refusal
                && refusal.reason() == ReasonCode.BANNED
                && !refusal.detail().contains(TOO_OFTEN)) {
            Stream.of(Ban.Kind.values())
                    .flatMap(kind -> find(kind, Rule.key(kind, refusal.client())).stream())
                    .findFirst()
                    .ifPresent(entry -> {
                        refused.increment();
                        announcer.refused(policy.settings(), entry.ban(), refusal.client(), refusal.timeMillis());
                    });
        }
    }

    private Optional<Entry> find(Ban.Kind kind, @Nullable String value) {
        Bans list = bans;
        return list == null || value == null
                ? Optional.empty()
                : list.find(kind, value).flatMap(BanReasons::parse);
    }

    @Override
    public boolean isCounting() {
        return bans != null && !policy.rules().isEmpty();
    }

    @Override
    public List<Entry> all() {
        Bans list = bans;
        return list == null
                ? List.of()
                : list.all().stream()
                        .flatMap(ban -> BanReasons.parse(ban).stream())
                        .toList();
    }

    @Override
    public CompletionStage<Boolean> lift(Ban.Kind kind, String value) {
        Bans list = bans;
        Optional<Entry> entry = find(kind, value);
        if (list == null || entry.isEmpty()) {
            return CompletableFuture.completedFuture(false);
        }
        return list.lift(kind, value).thenApply(isLifted -> {
            if (isLifted) {
                announcer.lifted(policy.settings(), entry.get());
            }
            return isLifted;
        });
    }

    @Override
    public String plugin() {
        return "rmqtt-flapping";
    }

    @Override
    public CompletionStage<Void> ready() {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public Map<String, Long> counters() {
        long evicted =
                windows.values().stream().mapToLong(AttemptWindows::evicted).sum();
        return new TreeMap<>(Map.of(
                "conn.flapping.banned", banned.sum(),
                "conn.flapping.refused", refused.sum(),
                "conn.flapping.dropped", evicted + announcer.dropped()));
    }

    @Override
    public Map<String, Long> gauges() {
        long active = all().size();
        return new TreeMap<>(Map.of(
                "flapping_banned.count", active, "flapping_banned.max", peak.accumulateAndGet(active, Math::max)));
    }
}
