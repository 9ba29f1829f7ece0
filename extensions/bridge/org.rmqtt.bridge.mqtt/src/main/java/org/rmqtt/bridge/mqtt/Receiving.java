package org.rmqtt.bridge.mqtt;

import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.handler.codec.mqtt.MqttConnAckVariableHeader;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttPublishVariableHeader;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttSubAckMessage;
import io.netty.handler.codec.mqtt.MqttSubscriptionOption;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.bridge.Arrival;
import org.rmqtt.bridge.Inlet;
import org.rmqtt.bridge.Site;

/** The subscriptions of a link, and what comes by them: acknowledged when the broker has it. Confined to the loop of the connection. */
final class Receiving implements HeldMessages.Receiver {
    private static final long AGAIN_SECONDS = 5;

    private record Answers(CompletableFuture<Void> after, List<MqttMessage> packets) {}

    private final Table settings;
    private final String clientId;
    private final boolean isV5;
    /** Each rule with the widest one that covers it. Only those are subscribed to, so that a message comes once. */
    private final Map<InRule, InRule> carriers = new LinkedHashMap<>();
    /** What the session there does not have yet, by the identifier of its SUBSCRIBE. */
    private final Map<Integer, InRule> unsubscribed = new HashMap<>();

    /** Subscriptions whose retained messages may still be in transit. The next connection repeats them, because a session does not store QoS 0. */
    private final Map<Integer, InRule> syncing = new HashMap<>();

    private final Map<Integer, CompletableFuture<Void>> unreleased = new HashMap<>();
    /** The filters of removed entries that the session there still has, by the identifier of their UNSUBSCRIBE. */
    private final Map<Integer, String> removed = new ConcurrentHashMap<>();

    private final TwoWayRetained retained;
    private final RetainedFetches fetches = new RetainedFetches();
    private final LoopGuard loops;
    private final Qos2Ledger ledger;

    /** It subscribes, within the filters of the rules. Null unless it is a link between sites. */
    private final SessionHandler handler;

    private final UnaryOperator<Message> change;

    private volatile String trouble = "";

    // of one connection
    private final Map<Long, String> aliases = new HashMap<>();
    private final Deque<Answers> waiting = new ArrayDeque<>();
    private List<MqttMessage> answers = new ArrayList<>();
    private List<MqttMessage> completions = new ArrayList<>();
    private CompletableFuture<Void> subscribed;
    private volatile Channel channel;
    private String server;
    private Inlet inlet;
    private volatile boolean hasIds;
    private volatile boolean hasOptions;
    private boolean hasSubAck;
    private boolean isEnding;
    private int asked;

    /** Null without a handler. */
    private HeldMessages held;

    Receiving(
            Site site,
            String clientId,
            boolean isV5,
            TwoWayRetained retained,
            LoopGuard loops,
            SessionHandler handler,
            Qos2Ledger ledger) {
        this.ledger = ledger;
        this.handler = handler;
        this.change = handler == null ? UnaryOperator.identity() : handler::incoming;
        this.retained = retained;
        this.loops = loops;
        this.settings = site.settings();
        this.clientId = clientId;
        this.isV5 = isV5;
        List<InRule> rules = site.isTest() ? List.of() : InRule.of(settings, !site.isEgress());
        List<InRule> widest = rules.stream()
                .filter(rule -> rules.stream().noneMatch(other -> other.covers(rule) && !rule.covers(other)))
                .toList();
        rules.forEach(rule -> carriers.put(
                rule,
                widest.stream().filter(wide -> wide.covers(rule)).findFirst().orElse(rule)));
        beginSession();
    }

    private void beginSession() {
        unreleased.clear();
        unsubscribed.clear();
        if (handler != null) {
            return;
        }
        // from the top, which messages come to last
        carriers.values().stream().distinct().forEach(rule -> unsubscribed.put(0xFFFF - unsubscribed.size(), rule));
    }

    boolean hasRules() {
        return !carriers.isEmpty();
    }

    /** The ledger has been loaded, and has the exchanges that another reader has continued. */
    void ledgerLoaded() {
        unreleased.clear();
    }

    /** What it subscribes to. */
    Set<String> filters() {
        return carriers.values().stream().map(rule -> rule.filter().text()).collect(Collectors.toSet());
    }

    /** Unsubscribes from these at the next connection. */
    void remove(Set<String> filters) {
        removed.clear();
        filters.forEach(filter -> removed.put(0xFFFF - carriers.size() - removed.size(), filter));
    }

    /** Any thread. */
    boolean isRemoving() {
        return !removed.isEmpty();
    }

    /** Any thread. */
    boolean isFetching() {
        return fetches.isActive();
    }

    void retainedArrived() {
        syncing.clear();
    }

    void unsubscribed(int packetId) {
        removed.remove(packetId);
        fetches.unsubscribed(packetId);
    }

    /** Any thread. */
    String trouble() {
        return trouble;
    }

    /** Subscribes; completes when all answers have come. */
    CompletableFuture<Void> connected(
            Channel newChannel, Inlet newInlet, MqttConnAckVariableHeader ack, boolean isResumed, boolean withOptions) {
        hasOptions = withOptions;
        hasSubAck = false;
        channel = newChannel;
        server = MqttLink.address(channel);
        inlet = newInlet;
        held = handler == null ? null : new HeldMessages(channel, handler, this);
        hasIds = isV5 && Packets.number(ack.properties(), MqttProperties.SUBSCRIPTION_IDENTIFIER_AVAILABLE, 1) == 1;
        isEnding = false;
        aliases.clear();
        waiting.clear();
        answers.clear();
        completions.clear();
        // what the broker is not sure to have is taken again
        unreleased.values().removeIf(taken -> !taken.isDone() || taken.isCompletedExceptionally());
        unsubscribed.putAll(syncing);
        syncing.clear();
        if (!isResumed) {
            beginSession();
        }
        if (!ack.isSessionPresent()) {
            removed.clear();
        }
        fetches.connected(channel, ack.isSessionPresent());
        asked = unsubscribed.size();
        subscribed = asked == 0 ? CompletableFuture.completedFuture(null) : new CompletableFuture<>();
        unsubscribed.keySet().forEach(this::subscribe);
        removed.forEach((packetId, filter) -> channel.writeAndFlush(MqttMessageBuilders.unsubscribe()
                .messageId(packetId)
                .addTopicFilter(filter)
                .build()));
        return subscribed;
    }

    private void subscribe(int packetId) {
        InRule rule = unsubscribed.get(packetId);
        subscribe(packetId, rule, rule.filter().text(), settings.flag("sync_retained"));
    }

    /** Asks for the retained message of one topic; returns false if it cannot yet. Any thread. */
    private boolean fetch(InRule carrier, String remoteTopic) {
        boolean isSubscribed = filters().contains(remoteTopic);
        return fetches.start(
                isSubscribed ? "" : remoteTopic, packetId -> subscribe(packetId, carrier, remoteTopic, true));
    }

    private void subscribe(int packetId, InRule rule, String filter, boolean withRetained) {
        int qos = carriers.keySet().stream()
                .filter(each -> carriers.get(each) == rule)
                .mapToInt(InRule::qos)
                .max()
                .orElseThrow();
        MqttProperties properties = new MqttProperties();
        Packets.put(properties, MqttProperties.SUBSCRIPTION_IDENTIFIER, hasIds ? rule.subscriptionId() : 0);
        MqttSubscriptionOption options = new MqttSubscriptionOption(
                MqttQoS.valueOf(Math.min(qos, settings.number("max_qos"))),
                !rule.filter().isShared(),
                true,
                withRetained
                        ? MqttSubscriptionOption.RetainedHandlingPolicy.SEND_AT_SUBSCRIBE
                        : MqttSubscriptionOption.RetainedHandlingPolicy.DONT_SEND_AT_SUBSCRIBE);
        channel.writeAndFlush(MqttMessageBuilders.subscribe()
                .messageId(packetId)
                .properties(properties)
                .addSubscription(filter, hasOptions ? options : MqttSubscriptionOption.onlyFromQos(options.qos()))
                .build());
    }

    void subscribed(MqttSubAckMessage ack) {
        int packetId = ack.variableHeader().messageId();
        if (RetainedFetches.reserves(packetId)) {
            fetches.subscribed(channel, packetId);
            return;
        }
        hasSubAck = true;
        int code = ack.payload().reasonCodes().get(0) & 0xFF;
        if (code <= 2) {
            InRule rule = unsubscribed.remove(packetId);
            if (rule != null && !subscribed.isDone()) {
                syncing.put(packetId, rule);
            }
            trouble = unsubscribed.isEmpty() ? "" : trouble;
        } else {
            trouble = "the server refused the subscription to "
                    + unsubscribed.get(packetId).filter().text() + ": "
                    + Packets.words(code, ack.idAndPropertiesVariableHeader().properties());
            channel.eventLoop().schedule(() -> subscribe(packetId), AGAIN_SECONDS, TimeUnit.SECONDS);
        }
        if (--asked == 0) {
            subscribed.complete(null);
        }
    }

    void arrived(MqttPublishMessage packet) throws IOException {
        if (held == null) {
            published(packet);
        } else {
            held.add(packet);
        }
    }

    @Override
    public void published(MqttPublishMessage packet) throws IOException {
        // what is not acknowledged comes again, and QoS 0 does not
        if (isEnding && packet.fixedHeader().qosLevel() != MqttQoS.AT_MOST_ONCE) {
            return;
        }
        int packetId = packet.variableHeader().packetId();
        QoS qos = QoS.of(packet.fixedHeader().qosLevel().value());
        String topic = topic(packet.variableHeader());
        // without DUP it is another message: a server that has crashed may use an identifier again
        if (qos != QoS.EXACTLY_ONCE) {
            take(packet, topic, qos, (arrival, rule) -> {});
        } else if (!packet.fixedHeader().isDup() || !unreleased.containsKey(packetId)) {
            takeOnce(packet, topic);
        }
        if (qos == QoS.EXACTLY_ONCE) {
            unreleased.put(packetId, inlet.taken());
        }
        if (qos != QoS.AT_MOST_ONCE) {
            answers.add(Packets.answer(
                    qos == QoS.EXACTLY_ONCE ? MqttMessageType.PUBREC : MqttMessageType.PUBACK, packetId));
        }
        if (inlet.isBusy()) {
            channel.config().setAutoRead(false);
        }
    }

    private String topic(MqttPublishVariableHeader header) throws IOException {
        long alias = Packets.number(header.properties(), MqttProperties.TOPIC_ALIAS, 0);
        if (alias == 0) {
            return header.topicName();
        }
        if (alias > settings.number("v5.topic_alias_maximum")
                || header.topicName().isEmpty() && !aliases.containsKey(alias)) {
            throw new IOException("protocol error: invalid topic alias from the server");
        }
        return aliases.merge(alias, header.topicName(), (known, named) -> named.isEmpty() ? known : named);
    }

    /** A retransmission is published with the number that it had before, unless all subscribers are known to have it. */
    private void takeOnce(MqttPublishMessage packet, String topic) {
        int packetId = packet.variableHeader().packetId();
        Qos2Ledger.Receipt receipt = ledger.receive(
                packetId, packet.fixedHeader().isDup(), topic, packet.payload().nioBuffer());
        if (receipt.number() != 0) {
            CompletableFuture<Void> recorded = ledger.commit();
            take(
                    packet,
                    topic,
                    QoS.EXACTLY_ONCE,
                    (arrival, rule) -> arrival.identify(numberFor(rule, receipt.number()), recorded));
            var unused = inlet.taken().thenRun(() -> ledger.routed(packetId, receipt));
        }
    }

    /** Each rule publishes its own message. They differ in the upper half of their numbers, so that each rule has a sequence. The rule is null for a message that matches none. */
    private long numberFor(InRule rule, long number) {
        if (rule == null) {
            return number;
        }
        int hash = rule.filter().text().hashCode();
        for (InRule earlier : carriers.keySet()) {
            if (earlier == rule) {
                break;
            }
            hash += earlier.filter().text().equals(rule.filter().text()) ? 0x9E3779B9 : 0;
        }
        return number ^ ((long) hash << Integer.SIZE);
    }

    private void take(MqttPublishMessage packet, String topic, QoS qos, BiConsumer<Arrival, InRule> prepare) {
        MqttProperties properties = packet.variableHeader().properties();
        List<Object> ids = new ArrayList<>();
        for (MqttProperties.MqttProperty<?> id : properties.getProperties(MqttProperties.SUBSCRIPTION_IDENTIFIER)) {
            ids.add(id.value());
        }
        // what waited for a subscription of earlier settings is for all rules that match it
        ids.removeIf(id -> carriers.values().stream().noneMatch(rule -> id.equals(rule.subscriptionId())));
        Arrival arrival = inlet.arrival(topic, ByteBufUtil.getBytes(packet.payload()), clientId);
        arrival.byMqtt(Packets.of(properties), settings.has("username") ? settings.text("username") : null, server);
        if (!hasRuleFor(topic)) {
            // narrowing a link revokes a permission
            if (handler != null || qos == QoS.AT_MOST_ONCE) {
                inlet.countFiltered();
            } else {
                prepare.accept(arrival, null);
                inlet.refuseUnmatched(arrival, qos, packet.fixedHeader().isRetain());
            }
        }
        carriers.forEach((rule, carrier) -> {
            if (rule.matches(topic)
                    && (ids.isEmpty() || ids.contains(carrier.subscriptionId()))
                    && rule.accepts(arrival.payload())) {
                prepare.accept(arrival, rule);
                take(
                        arrival,
                        rule,
                        topic,
                        qos,
                        Objects.requireNonNullElse(
                                rule.retain(), packet.fixedHeader().isRetain()));
            }
        });
        loops.received(topic, arrival.payload(), inlet);
    }

    private boolean hasRuleFor(String topic) {
        for (InRule rule : carriers.keySet()) {
            if (rule.matches(topic)) {
                return true;
            }
        }
        return false;
    }

    /** Before the first SUBACK, a superseded message is one that the session had queued: subscribers get it, but it is not retained. */
    private void take(Arrival arrival, InRule rule, String remoteTopic, QoS qos, boolean retain) {
        String topic = rule.topic().apply(remoteTopic);
        QoS localQos = rule.qosFor(qos);
        if (!retain || (handler != null && !handler.retainsIncoming(topic))) {
            inlet.take(arrival, rule.mapping(), topic, localQos, false, change);
            return;
        }
        retained.received(topic, arrival.payload(), () -> fetch(carriers.get(rule), remoteTopic), isSuperseded -> {
            if (!isSuperseded || !hasSubAck) {
                inlet.take(arrival, rule.mapping(), topic, localQos, !isSuperseded, change);
            }
        });
    }

    void released(int packetId) {
        unreleased.remove(packetId);
        ledger.released(packetId);
        completions.add(Packets.answer(MqttMessageType.PUBCOMP, packetId));
    }

    /** After PUBCOMP the server may use the packet identifier again, so it waits until no later reader would take that for a repeat. */
    private void complete() {
        List<MqttMessage> due = completions;
        completions = new ArrayList<>();
        Channel target = channel;
        Inlet source = inlet;
        var unused = ledger.commit()
                .whenCompleteAsync(
                        (done, failure) -> {
                            if (failure == null) {
                                due.forEach(target::write);
                                target.flush();
                            } else {
                                source.fail(failure);
                            }
                        },
                        target.eventLoop());
    }

    /** All that has come is read. */
    @Override
    public void readComplete() {
        if (!completions.isEmpty()) {
            complete();
        }
        if (!answers.isEmpty() || !channel.config().isAutoRead()) {
            CompletableFuture<Void> taken = inlet.taken();
            waiting.add(new Answers(taken, answers));
            answers = new ArrayList<>();
            taken.thenRunAsync(this::answer, channel.eventLoop());
        }
    }

    private void answer() {
        while (!waiting.isEmpty()
                && waiting.element().after.isDone()
                && !waiting.element().after.isCompletedExceptionally()) {
            waiting.remove().packets.forEach(channel::write);
        }
        channel.flush();
        if (waiting.isEmpty() && (held == null || !held.isFull())) {
            channel.config().setAutoRead(true);
        }
    }

    /** Takes no more; completes when the rest is acknowledged. */
    CompletableFuture<Void> finish() {
        isEnding = true;
        return inlet.taken().thenRunAsync(this::answer, channel.eventLoop());
    }
}
