package org.rmqtt.ban;

import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.rmqtt.api.access.Ban;
import org.rmqtt.api.access.FlappingBans;
import org.rmqtt.api.config.ConfigValues;
import org.rmqtt.api.event.BrokerEvent;
import org.rmqtt.api.event.BrokerListener;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.Network;

/** Bans who does something too often, as this node counts it. One event at a time. */
final class BanRules implements BrokerListener {
    /** Of each rule; who has been quiet longest is forgotten. */
    private static final int MAX_BYTES = 4 << 20;

    private static final int BYTES_OF_ONE = 128;

    /** What the reasons of its bans begin with. */
    private static final List<String> REASONS = List.of("failed_logins = ", "connects = ", "flapping = ");

    private final List<Network> exempt;
    private final long banMillis;
    private final Consumer<Ban> bans;
    private final LongAdder forgotten;
    private final Rule failedLogins;
    private final Rule connects;
    private final Rule flapping;

    /** How often something has happened in the period that began with the first time. */
    private record Count(long sinceMillis, int times) {}

    BanRules(BanConfig config, Consumer<Ban> bans, LongAdder forgotten) {
        this.bans = bans;
        this.forgotten = forgotten;
        exempt = Arrays.stream(config.exempt()).map(Network::parse).toList();
        banMillis = ConfigValues.parseDuration(config.ban__time()).toMillis();
        failedLogins =
                new Rule("failed_logins", config.failed__logins(), Ban.Kind.IPADDR, BrokerEvent.ConnectRefused.class);
        connects = new Rule("connects", config.connects(), Ban.Kind.IPADDR, BrokerEvent.ConnectReceived.class);
        // only who is let in counts, or a stranger could have any client id banned
        flapping = new Rule("flapping", config.flapping(), Ban.Kind.CLIENTID, BrokerEvent.ClientConnected.class);
    }

    /** Whether one of these rules or {@code rmqtt-flapping} has made a ban. */
    static boolean isAutomatic(Ban ban) {
        return ban.reason().startsWith(FlappingBans.REASON) || REASONS.stream().anyMatch(ban.reason()::startsWith);
    }

    /** The types of events that it needs. */
    String[] types() {
        return Stream.of(failedLogins, connects, flapping)
                .filter(rule -> rule.rate.count() > 0)
                .map(rule -> rule.type.getSimpleName())
                .toArray(String[]::new);
    }

    @Override
    public void onEvent(BrokerEvent event) {
        ClientInfo client = ((BrokerEvent.OfClient) event).client();
        if (client.connection().isInner() || exempt.stream().anyMatch(network -> network.contains(client.address()))) {
            return;
        }
        switch (event) {
            case BrokerEvent.ConnectReceived _ -> connects.count(client, event.timeMillis());
            case BrokerEvent.ClientConnected _
            when !LinkIds.isLink(client.clientId()) -> flapping.count(client, event.timeMillis());
            case BrokerEvent.ConnectRefused refused
            when refused.reason() == ReasonCode.BAD_USER_NAME_OR_PASSWORD
                    || refused.reason() == ReasonCode.NOT_AUTHORIZED -> failedLogins.count(client, event.timeMillis());
            default -> {}
        }
    }

    private final class Rule {
        private final String reason;
        private final ConfigValues.Rate rate;
        private final Ban.Kind kind;
        private final Class<?> type;
        private final Map<String, Count> counts = new LinkedHashMap<>();
        private int bytes;

        Rule(String key, String setting, Ban.Kind kind, Class<?> type) {
            this.reason = key + " = " + setting;
            this.rate = setting.isEmpty() ? new ConfigValues.Rate(0, Duration.ZERO) : ConfigValues.parseRate(setting);
            this.kind = kind;
            this.type = type;
        }

        void count(ClientInfo client, long nowMillis) {
            String value = kind == Ban.Kind.CLIENTID
                    ? client.clientId()
                    : client.host().toString();
            if (value.length() > Ban.MAX_CHARS) {
                return;
            }
            Count before = remove(value);
            Count now = before == null || isOver(before, nowMillis)
                    ? new Count(nowMillis, 1)
                    : new Count(before.sinceMillis, before.times + 1);
            if (now.times >= rate.count()) {
                bans.accept(new Ban(kind, value, nowMillis + banMillis, reason));
                return;
            }
            counts.put(value, now);
            bytes += bytesOf(value);
            while (bytes > MAX_BYTES) {
                if (!isOver(remove(counts.keySet().iterator().next()), nowMillis)) {
                    forgotten.increment();
                }
            }
        }

        private boolean isOver(Count count, long nowMillis) {
            return nowMillis - count.sinceMillis >= rate.period().toMillis();
        }

        private Count remove(String value) {
            Count count = counts.remove(value);
            bytes -= count == null ? 0 : bytesOf(value);
            return count;
        }

        private static int bytesOf(String value) {
            return BYTES_OF_ONE + 2 * value.length();
        }
    }
}
