package org.rmqtt.bridge.mqtt;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.handler.codec.mqtt.MqttConnAckVariableHeader;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttPubReplyMessageVariableHeader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.bridge.Inlet;
import org.rmqtt.bridge.Parcel;
import org.rmqtt.bridge.RejectedException;
import org.rmqtt.bridge.Site;
import org.rmqtt.bridge.Trail;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a link has published and the other broker has not answered, from connection to connection. The thread of the bridge
 * sends and the loop of the link brings answers; neither waits for anything while it has the lock.
 */
final class Sending {
    private static final Logger LOG = LoggerFactory.getLogger(Sending.class);
    /** QoS 2 has the first identifiers, so that it is known which ones an earlier process may have left open. */
    private static final int EXACT_IDS = 256;
    /** A broker of MQTT 3 cannot say how many of QoS 2 it takes; mosquitto takes 20. */
    private static final int OLD_EXACT_WINDOW = 16;
    /** After so many tries, messages start with a window of one, to see which of them ends the connection. */
    private static final int TRIES_IN_COMPANY = 2;

    private static final int STRIKES = 5;

    /** A full window wakes the bridge when it has room for several messages, so that they share a TLS record and a TCP segment. */
    private static final int REFILL = 8;

    private static final int MAX_DROPS = 5;

    private static final Set<Integer> NEVER = Set.of(
            ReasonCode.NOT_AUTHORIZED.value(),
            ReasonCode.TOPIC_NAME_INVALID.value(),
            ReasonCode.PAYLOAD_FORMAT_INVALID.value(),
            ReasonCode.PACKET_TOO_LARGE.value());

    private final Site site;
    private final boolean isV5;
    private final LongSupplier clock;
    private final List<OutRule> rules;
    private final LoopGuard loops;
    private final TwoWayRetained retained;

    /** Null unless it is a link between sites. */
    private final SessionHandler handler;

    // with open addressing, consecutive packet identifiers would make each removal scan the whole window
    private final Map<Integer, Flight> flights = new LinkedHashMap<>();

    /** The latest retained message of each remote topic, while it is in flight. */
    private final Map<String, Flight> latestRetained = new HashMap<>();

    private int lastId = EXACT_IDS;
    private int lastExactId;
    private boolean hasExplained;
    private final Qos2Support qos2 = new Qos2Support();

    private final Qos2Ledger ledger;

    /** The QoS 2 identifiers that an earlier process, or this one before a failover, may have left open in the server's session. */
    private final BitSet stale = new BitSet();

    // of one connection
    private Channel channel;
    private String host;
    private String server;
    private PublishWriter writer;
    private Output output;
    private ResponseTimer timer;
    private SendRate rate;
    private SendWindow window;
    private DropDetector drops;
    private final NavigableSet<Flight> throttled =
            new TreeSet<>(Comparator.comparingLong(flight -> flight.firstOffset));

    private boolean hasResponse;
    private long receiveMaximum;
    private long mostBytes;
    private QoS mostQos;
    private boolean retains;
    private int open;
    private int openExact;

    /** The stale identifiers whose PUBREL is unanswered. */
    private final BitSet leftovers = new BitSet();

    /** The messages whose PUBREC has been read, and whose PUBREL follows the next commit. */
    private List<Flight> accepted = new ArrayList<>();

    /** Whether the output has QoS 2 packets that no commit covers yet. */
    private boolean needsCommit;

    private CompletableFuture<Void> lastCommit = CompletableFuture.completedFuture(null);

    private boolean isWaitedFor;
    private int refillAt;
    private Flight alone;

    /** Null unless it is a link between sites. */
    private ByteWindow byteWindow;

    Sending(
            Site site,
            boolean isV5,
            TwoWayRetained retained,
            BooleanSupplier isFetchedFrom,
            LongSupplier clock,
            SessionHandler handler,
            Qos2Ledger ledger) {
        this.ledger = ledger;
        stale.set(1, EXACT_IDS + 1);
        this.handler = handler;
        this.clock = clock;
        this.retained = retained;
        this.site = site;
        this.isV5 = isV5;
        rules = OutRule.of(site.settings(), site.isEgress());
        loops = new LoopGuard(site, hasRules(), isFetchedFrom);
    }

    LoopGuard loops() {
        return loops;
    }

    boolean hasRules() {
        return !rules.isEmpty();
    }

    /** The ledger has been loaded, so another reader may have used the session since the last connection. */
    synchronized void ledgerLoaded() {
        stale.set(1, EXACT_IDS + 1);
        flights.values().stream().filter(Flight::mayBeOpen).forEach(flight -> stale.clear(flight.packetId));
    }

    /** Unless the session is resumed from the last connection, all unacknowledged messages are published anew. */
    synchronized void connected(
            Channel newChannel, MqttConnAckVariableHeader ack, boolean isResumed, ResponseTimer newTimer) {
        boolean wasHeld = awaitsCommit();
        channel = newChannel;
        accepted.clear();
        needsCommit = false;
        lastCommit = CompletableFuture.completedFuture(null);
        timer = newTimer;
        writer = new PublishWriter(isV5 || loops.isUpgraded(), site.options().marksLoops());
        output = new Output(channel, timer);
        long now = clock.getAsLong();
        rate = new SendRate(site.settings().number("max_publishes_per_second"), now);
        window = new SendWindow(now);
        drops = new DropDetector(site.settings().duration("timeout"));
        throttled.clear();
        hasResponse = false;
        flights.values().forEach(flight -> {
            flight.firstOffset = 0;
            flight.lastOffset = 0;
        });
        server = MqttLink.address(channel);
        host = server.substring(0, server.lastIndexOf(':') + 1);
        receiveMaximum = Math.min(
                Packets.number(ack.properties(), MqttProperties.RECEIVE_MAXIMUM, 0xFFFF),
                0xFFFF - EXACT_IDS - RetainedFetches.MAX_IN_FLIGHT - 1);
        mostBytes = Math.min(
                Packets.LARGEST, Packets.number(ack.properties(), MqttProperties.MAXIMUM_PACKET_SIZE, Packets.LARGEST));
        if ((openExact > 0 || !leftovers.isEmpty())
                && !wasHeld
                && site.options().downgradesQos()
                && qos2.failed()) {
            LOG.warn(
                    "Bridge {} sends QoS 2 messages with QoS 1 from now on: the server did not acknowledge QoS 2 on two connections; set max_qos = 1 if it does not support it",
                    site.name());
        }
        mostQos = QoS.of((int) Packets.number(ack.properties(), MqttProperties.MAXIMUM_QOS, 2))
                .min(QoS.of(site.settings().number("max_qos")))
                .min(qos2.maxQos());
        retains = Packets.number(ack.properties(), MqttProperties.RETAIN_AVAILABLE, 1) == 1;
        open = 0;
        openExact = 0;
        leftovers.clear();
        alone = null;
        if (!isResumed) {
            // a broker may pass a message on only at PUBREL, so PUBREC of a session that is gone says nothing
            flights.values().forEach(flight -> {
                flight.isKnown = false;
                flight.isReleased = false;
            });
            stale.set(1, EXACT_IDS + 1, ack.isSessionPresent());
        }
        flights.values().removeIf(flight -> flight.qos.value() > mostQos.value() && !flight.isReleased);
        releaseAbandoned();
        latestRetained.values().removeIf(flight -> flights.get(flight.packetId) != flight);
    }

    /** Limits the bytes in flight on this connection. */
    synchronized void limitBytes(ByteWindow limit) {
        byteWindow = limit;
    }

    /** Ends the QoS 2 exchanges of messages that have become dead letters. The PUBCOMP frees the identifier. */
    private void releaseAbandoned() {
        flights.values().removeIf(flight -> flight.parcel.isSettled() && !flight.mayBeOpen());
        for (Flight flight : flights.values()) {
            if (flight.parcel.isSettled()) {
                flight.isReleased = true;
                ledger.closed(flight.packetId);
                channel.write(Packets.answer(MqttMessageType.PUBREL, flight.packetId));
            }
        }
        channel.flush();
    }

    /** PUBREL makes the server forget the packet identifier, so it waits until no later reader would send the PUBLISH again. */
    private void releaseAccepted() {
        List<Flight> due = accepted;
        accepted = new ArrayList<>();
        Channel target = channel;
        var unused = commit().thenRunAsync(() -> release(due, target), target.eventLoop());
    }

    private synchronized void release(List<Flight> due, Channel target) {
        for (Flight flight : due) {
            if (flights.get(flight.packetId) == flight) {
                target.write(Packets.answer(MqttMessageType.PUBREL, flight.packetId));
            }
        }
        target.flush();
    }

    private CompletableFuture<Void> commit() {
        Inlet inlet = site.inlet();
        lastCommit = ledger.commit().whenComplete((done, failure) -> {
            if (failure != null) {
                inlet.fail(failure);
            }
        });
        return lastCommit;
    }

    /** Whether packets wait for this broker's storage, so that the server is not to blame for missing responses. */
    synchronized boolean awaitsCommit() {
        return lastCommit.state() != Future.State.SUCCESS;
    }

    /** A new message under an identifier that is still open there would be taken for a repeat, and lost. */
    private void releaseLeftovers() {
        if (stale.isEmpty() || !leftovers.isEmpty()) {
            return;
        }
        leftovers.or(stale);
        leftovers.andNot(ledger.reservedIds());
        leftovers.stream().forEach(id -> channel.write(Packets.answer(MqttMessageType.PUBREL, id)));
        channel.flush();
    }

    /** The queue is empty, so the exchanges that an earlier reader has left belong to messages that have expired or were purged. */
    synchronized void queueDrained() {
        ledger.abandonSent();
        releaseLeftovers();
        ledger.forgetAccepted();
    }

    /** The server has ended the connection because it does not support a QoS. */
    synchronized void qosDenied() {
        qos2.denied();
    }

    synchronized boolean send(Parcel parcel) {
        OutRule rule = rules.get(parcel.route());
        Message message = parcel.message();
        if (TopicMap.isShadowed(rule.shadows(), message.topic())) {
            parcel.filtered();
            return true;
        }
        Flight flight = parcel.note() instanceof Flight noted && flights.get(noted.packetId) == noted ? noted : null;
        QoS qos = flight == null ? rule.qos().apply(message.qos()).min(mostQos) : flight.qos;
        if (qos == QoS.EXACTLY_ONCE) {
            releaseLeftovers();
        }
        // one more disconnect confirms an earlier rejection
        boolean wasRejected = flight == null && parcel.note() instanceof Flight earlier && earlier.strikes >= STRIKES;
        boolean isRepeated = flight != null && flight.tries >= TRIES_IN_COMPANY;
        boolean goesAlone = wasRejected || isRepeated && (!hasResponse || flight.strikes > 0);
        long now = clock.getAsLong();
        if (!throttled.isEmpty()
                || !rate.admits(now)
                || (qos != QoS.AT_MOST_ONCE && !window.hasRoom(isRepeated, now))
                || (byteWindow != null && !byteWindow.admits(output.offset(), timer.confirmedOffset(), now))
                || !hasRoom(qos, goesAlone ? 1 : receiveMaximum)
                || (flight == null && qos == QoS.EXACTLY_ONCE && !hasFreeExactId())) {
            awaitRoom();
            return false;
        }
        if (flight == null && loops.delays(message, host)) {
            return false;
        }
        String topic = rule.topic().apply(parcel);
        if (flight == null && goesBack(message, topic)) {
            if (!hasExplained && handler == null) {
                hasExplained = true;
                LOG.info(
                        "Bridge {} does not forward messages back to the server they came from; set forward_bridged = true to forward them",
                        site.name());
            }
            parcel.looped();
            return true;
        }
        if (flight == null
                && ((message.retain() && retained.isRepeat(parcel))
                        || (LinkIds.hasCrossed(message.origin()) && site.skipsBridged()))) {
            parcel.looped();
            return true;
        }
        if (flight == null && handler != null && !handler.sends(message)) {
            parcel.filtered();
            return true;
        }
        long hash = qos == QoS.EXACTLY_ONCE ? ledger.hashOf(parcel, topic) : Qos2Ledger.UNKNOWN;
        int reservedId = flight == null && qos == QoS.EXACTLY_ONCE ? ledger.reservedId(hash) : 0;
        if (reservedId != 0 && !flights.containsKey(reservedId)) {
            flight = new Flight(parcel, reservedId, qos);
            flight.isKnown = true;

        } else if (flight == null && qos == QoS.EXACTLY_ONCE) {
            if (ledger.claimAccepted(parcel, hash)) {
                // its identifier has been released with the leftovers
                parcel.delivered();
                return true;
            }
            // the queue has passed the messages that an earlier reader had in flight
            if (ledger.abandonSent()) {
                releaseLeftovers();
                if (!leftovers.isEmpty()) {
                    awaitRoom();
                    return false;
                }
            }
        }
        if (flight == null && qos != QoS.AT_MOST_ONCE) {
            if (parcel.note() instanceof Flight refused
                    && refused.qos == QoS.EXACTLY_ONCE
                    && !flights.containsKey(refused.packetId)) {
                ledger.closed(refused.packetId);
            }
            flight = new Flight(parcel, freeId(qos), qos);
            if (wasRejected) {
                flight.tries = TRIES_IN_COMPANY;
                flight.strikes = STRIKES - 1;
            }
        }
        boolean retain = retains
                && Objects.requireNonNullElse(rule.retain(), message.retain())
                && !(rule.isTwoWay() && retained.isOvertaken(message))
                && (handler == null || handler.retainsOutgoing(topic));
        int flags = qos.value() << 1 | (retain ? 1 : 0);
        try {
            write(parcel, flight, topic, flags);
        } catch (IllegalArgumentException e) {
            if (flight != null && flight.mayBeOpen()) {
                // a retry needs the same identifier, or it could be a duplicate
                flight.strikes = Math.min(flight.strikes, STRIKES - 1);
            } else if (flight != null) {
                flights.remove(flight.packetId);
            }
            throw e;
        }
        if (flight != null && qos == QoS.EXACTLY_ONCE) {
            flight.hash = hash;
            record(flight);
        }
        if (message.retain()) {
            retained.sent(message);
        }
        if (retain && parcel.note() == null) {
            Flight earlier = flight == null ? latestRetained.remove(topic) : latestRetained.put(topic, flight);
            if (earlier != null) {
                earlier.isSuperseded = true;
            }
        }
        if (parcel.note() == null) {
            loops.sent(message, host);
        }
        rate.sent(now);
        if (flight == null) {
            output.endAtMostOnce(parcel);
            return true;
        }
        flights.put(flight.packetId, flight);
        parcel.note(flight);
        transmitted(flight);
        flight.firstOffset = flight.lastOffset;
        flight.topic = topic;
        flight.flags = flags;
        flight.drops = 0;
        flight.tries++;
        open++;
        openExact += qos == QoS.EXACTLY_ONCE ? 1 : 0;
        if (goesAlone) {
            alone = flight;
        }
        return true;
    }

    /** Persists the state of an exchange before its next packet leaves. */
    private void record(Flight flight) {
        stale.clear(flight.packetId);
        if (flight.isReleased) {
            ledger.accepted(flight.parcel, flight.packetId, flight.hash);
        } else {
            ledger.sent(flight.packetId, flight.hash);
        }
        needsCommit = true;
    }

    private void transmitted(Flight flight) {
        flight.isKnown = true;
        flight.lastOffset = output.endRequest();
        window.sent();
        if (!isV5 && flight.qos == QoS.AT_LEAST_ONCE) {
            drops.sent(flight);
        }
    }

    private void awaitRoom() {
        isWaitedFor = true;
        // a server that throttles may answer only one of the messages in flight
        refillAt = open - (window.wasThrottled() ? 1 : Math.min(REFILL, open / 3));
    }

    private boolean hasRoom(QoS qos, long limit) {
        return leftovers.isEmpty()
                && alone == null
                && (qos == QoS.AT_MOST_ONCE || open < limit)
                && (qos != QoS.EXACTLY_ONCE || openExact < (isV5 ? EXACT_IDS : OLD_EXACT_WINDOW));
    }

    /** MQTT 3 carries no trail, so there nothing goes to the server that it was consumed from. */
    private boolean goesBack(Message message, String topic) {
        Origin from = message.origin();
        boolean isFetched = from.kind() == Origin.Kind.BRIDGE && server.equals(from.remoteAddress());
        boolean goesBack =
                isV5 ? isFetched && topic.equals(message.topic()) : isFetched || loops.isReturned(message, host);
        return goesBack && (handler != null || !site.settings().flag("forward_bridged"));
    }

    /** Rejects the message if waiting would not help, because earlier rejected messages hold all identifiers. */
    private boolean hasFreeExactId() {
        for (int i = 0; i < EXACT_IDS; i++) {
            if (!flights.containsKey((lastExactId + i) % EXACT_IDS + 1)) {
                return true;
            }
        }
        if (openExact == 0) {
            releaseAbandoned();
            throw new RejectedException(
                    "the server has not acknowledged " + EXACT_IDS + " earlier QoS 2 messages", true);
        }
        return false;
    }

    private int freeId(QoS qos) {
        int id;
        do {
            if (qos == QoS.EXACTLY_ONCE) {
                lastExactId = lastExactId % EXACT_IDS + 1;
                id = lastExactId;
            } else {
                lastId = lastId == 0xFFFF ? EXACT_IDS + 1 : lastId + 1;
                id = lastId;
            }
        } while (flights.containsKey(id) || RetainedFetches.reserves(id) || id == Notifications.PACKET_ID);
        return id;
    }

    private void write(Parcel parcel, Flight flight, String topic, int flags) {
        if (!Topics.isValidName(topic)) {
            throw new IllegalArgumentException("invalid remote topic: it is empty, too long or contains a wildcard");
        }
        if (flight != null && flight.strikes >= STRIKES) {
            if (rules.get(parcel.route()).qos().apply(parcel.message().qos()) == QoS.EXACTLY_ONCE) {
                qos2.doubt();
            }
            throw new RejectedException("the server rejected it, timed out or disconnected " + STRIKES
                    + " times when it was the only message in flight");
        }
        ByteBuf out = output.buffer();
        if (flight != null && flight.isReleased) {
            out.writeByte(MqttMessageType.PUBREL.value() << 4 | 2).writeByte(2).writeShort(flight.packetId);
        } else {
            writer.write(
                    out,
                    parcel,
                    handler == null ? parcel.message() : handler.outgoing(parcel.message()),
                    topic,
                    (flight != null && flight.isSuperseded ? flags & ~1 : flags)
                            | (flight != null && flight.isKnown ? 8 : 0),
                    flight == null ? 0 : flight.packetId,
                    mostBytes);
        }
    }

    /** Sends throttled messages again, in order, as far as the window and the rate allow. */
    synchronized void retry() {
        long now = clock.getAsLong();
        while (!throttled.isEmpty()) {
            if (!rate.admits(now) || !window.hasRoom(false, now)) {
                awaitRoom();
                return;
            }
            Flight flight = throttled.pollFirst();
            write(flight.parcel, flight, flight.topic, flight.flags);
            transmitted(flight);
            rate.sent(now);
            site.repeated();
        }
    }

    synchronized void flush() {
        if (needsCommit) {
            needsCommit = false;
            output.holdUntil(commit());
        }
        if (output != null) {
            output.flush(this::deliveredAtMostOnce);
        }
    }

    private synchronized void deliveredAtMostOnce() {
        if (open == 0 && leftovers.isEmpty()) {
            timer.restart();
        }
    }

    /** Sends a PINGREQ, and returns its end offset. */
    synchronized long ping() {
        output.ping();
        flush();
        return output.offset();
    }

    /** Whether it waits for a response, or for room in the socket. */
    synchronized boolean isWaiting() {
        return open + leftovers.cardinality() > throttled.size() || output.isWriting();
    }

    /** Call it a few times a second. */
    synchronized void checkDrops() throws IOException {
        if (alone == null) {
            drops.confirmed(timer.confirmedOffset(), clock.getAsLong());
        }
        for (Flight flight : drops.takeDropped(clock.getAsLong())) {
            if (flight.drops + 1 < MAX_DROPS) {
                throttle(flight, "no acknowledgement, although later messages got one");
            } else {
                flight.strikes = STRIKES;
                land(flight)
                        .refused("the server ignored it " + MAX_DROPS + " times while it acknowledged later messages");
            }
        }
    }

    private void throttle(Flight flight, String why) throws IOException {
        if (++flight.drops >= MAX_DROPS) {
            throw new IOException("the server rejected a message: " + why);
        }
        if (!window.wasThrottled()) {
            site.complain(
                    handler == null
                            ? "the server throttles messages (" + why
                                    + "), and retries can reorder them; set max_publishes_per_second below its rate limit"
                            : "the other side rejects messages (" + why
                                    + "), and retries can reorder them; check its alarms");
        }
        if (throttled.add(flight)) {
            window.throttled(clock.getAsLong());
        }
    }

    /** PUBACK, PUBREC or PUBCOMP. */
    synchronized void answered(MqttMessageType type, MqttPubReplyMessageVariableHeader answer) throws IOException {
        // a message that awaits its retry may have the identifier of a leftover
        boolean isLeftover = type == MqttMessageType.PUBCOMP && leftovers.get(answer.messageId());
        Flight flight = isLeftover ? null : flights.get(answer.messageId());
        int code = type == MqttMessageType.PUBCOMP ? 0 : answer.reasonCode() & 0xFF;
        timer.restart();
        if (flight != null) {
            timer.confirmed(flight.firstOffset);
        }
        if (type != MqttMessageType.PUBACK) {
            qos2.answered();
        }
        if (flight == null) {
            if (isLeftover) {
                leftovers.clear(answer.messageId());
                stale.clear(answer.messageId());
            }
        } else if (type == MqttMessageType.PUBCOMP && !flight.isReleased) {
            LOG.debug(
                    "Bridge {} ignores a late PUBCOMP for the reused packet identifier {}",
                    site.name(),
                    flight.packetId);
        } else if (type == MqttMessageType.PUBREC && code < ReasonCode.UNSPECIFIED_ERROR.value()) {
            flight.isReleased = true;
            if (flight.parcel.isSettled()) {
                ledger.closed(flight.packetId);
            } else {
                ledger.accepted(flight.parcel, flight.packetId, flight.hash);
            }
            accepted.add(flight);
        } else if (flight.parcel.isSettled()) {
            flights.remove(flight.packetId);
        } else if (code >= ReasonCode.UNSPECIFIED_ERROR.value()) {
            refused(flight, code, Packets.words(code, answer.properties()));
        } else {
            drops.acknowledged(flight, clock.getAsLong());
            land(flight).delivered();
        }
    }

    private void refused(Flight flight, int code, String why) throws IOException {
        if (why.contains(Trail.ECHO)) {
            land(flight).looped();
        } else if (NEVER.contains(code)) {
            land(flight).refused("server error: " + why);
        } else if (code == ReasonCode.PACKET_IDENTIFIER_IN_USE.value()) {
            flights.remove(flight.packetId);
            throw new IOException("the server rejected a message: " + why);
        } else if (code == ReasonCode.QUOTA_EXCEEDED.value()) {
            flight.isKnown = false;
            throttle(flight, why);
        } else {
            flight.isKnown = false;
            blame();
            throw new IOException("the server rejected a message: " + why);
        }
    }

    private Parcel land(Flight flight) {
        flights.remove(flight.packetId);
        // the window has only what was sent on this connection, and is not waiting for a retry
        if (!throttled.remove(flight) && flight.lastOffset > 0) {
            window.answered();
        }
        latestRetained.remove(flight.topic, flight);
        hasResponse = true;
        open--;
        openExact -= flight.qos == QoS.EXACTLY_ONCE ? 1 : 0;
        alone = alone == flight ? null : alone;
        return flight.parcel;
    }

    /** All answers that have come are read. */
    synchronized void goOn() {
        if (!accepted.isEmpty()) {
            releaseAccepted();
        }
        if (isWaitedFor && open <= refillAt) {
            isWaitedFor = false;
            site.wake();
        }
    }

    /** The connection has timed out or was closed, and the server has not said that the reason is its own. */
    synchronized void blame() {
        if (alone != null && !alone.isReleased && !awaitsCommit()) {
            alone.strikes++;
        }
    }
}
