package org.rmqtt.core.session;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.event.DropReason;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.topic.DirectTopics;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Records and logs the dropped messages of one loop's sessions. Confined to that loop, unless a method says otherwise. */
public final class DropRecorder {
    private static final Logger LOG = LoggerFactory.getLogger(ClientEvents.class);

    /** For each cause, so that a frequent one does not hide the others. */
    private static final int MAX_LINES_PER_MINUTE = 1000;

    private final SessionServices services;
    private final Map<DropCause, Integer> lines = new EnumMap<>(DropCause.class);
    private long minute;

    DropRecorder(SessionServices services) {
        this.services = services;
    }

    /** Records drops, and logs a session's first one of each cause. {@code message} is null if they were not in memory. */
    void add(Session session, DropCause cause, int count, @Nullable Message message) {
        if (message != null && !isRecorded(cause, message)) {
            return;
        }
        boolean isQos0 = message != null && message.qos() == QoS.AT_MOST_ONCE;
        addUnlogged(session, cause, count, message);
        boolean isOfEnd = session.isEnded() && cause == session.endCause();
        // nobody was promised such a message, and MemoryNotices and QueueQuota log their limits anyway
        boolean isRoutine =
                isQos0 && (cause == DropCause.MEMORY || cause == DropCause.TENANT_QUOTA || cause == DropCause.REFUSED);
        // over the rate, a later drop of the session is logged instead
        if (!isOfEnd && !isRoutine && !session.drops().isLogged(cause) && mayLog(cause)) {
            session.drops().setLogged(cause);
            log(session.clientId(), cause, count, ". Further such drops for this session are only counted");
        }
    }

    /** Records messages with one update, since the history of ended sessions has one lock for all loops. */
    void addAll(Session session, DropCause cause, List<Message> messages) {
        int count = 0;
        Message last = null;
        for (Message message : messages) {
            if (isRecorded(cause, message)) {
                count++;
                last = message;
            }
        }
        if (count > 0) {
            add(session, cause, count, last);
        }
    }

    private static boolean isRecorded(DropCause cause, Message message) {
        return cause != DropCause.SESSION_ENDED || message.qos() != QoS.AT_MOST_ONCE;
    }

    void addUnlogged(Session session, DropCause cause, int count, @Nullable Message message) {
        record(session, cause, tally(count, message));
    }

    /** Records a PUBLISH that was rejected for lack of capacity, and which limit that was. */
    void addRejected(Session publisher, Message message, String key) {
        record(publisher, DropCause.REFUSED, tally(1, message).withKey(key));
    }

    private void record(Session session, DropCause cause, DropTally tally) {
        session.drops().add(cause, tally);
        if (session.isEnded()) {
            services.registry().drops().add(session.clientId(), cause, tally);
        } else {
            services.registry().drops().markChanged();
        }
    }

    /** The plug-in that reads a feed has dropped a message, and counts it in its own metrics. */
    public void droppedByReader(Session feed, Message message, DropReason reason) {
        add(feed, DropCause.of(reason, feed), 1, message);
    }

    /** Logs what a persistent session has lost by its end. */
    void logEnd(Session session) {
        DropCause cause = session.endCause();
        DropTally lost = session.drops().tallies().get(cause);
        if (lost != null && mayLog(cause)) {
            log(session.clientId(), cause, lost.count(), "");
        }
    }

    /** A delayed message has expired before it was due. It has no subscriber yet, so the record names its publisher. */
    public void delayedExpired(Message message) {
        String publisher = Objects.requireNonNullElse(message.origin().clientId(), "");
        services.registry().drops().add(publisher, DropCause.EXPIRED, tally(1, message));
        if (mayLog(DropCause.EXPIRED)) {
            LOG.warn(
                    "Dropped a delayed message from client {}: it expired before it was due; see its Message Expiry Interval",
                    publisher);
        }
    }

    /** A session has ended while its journal was closed. Any thread; the journal bounds the number of these lines. */
    public void droppedByRecovery(String clientId, DropCause cause, int count) {
        services.registry().drops().add(clientId, cause, tally(count, null));
        log(clientId, cause, count, "");
    }

    private DropTally tally(int count, @Nullable Message message) {
        return new DropTally(
                count,
                message == null ? null : DirectTopics.shown(message).topic(),
                services.env().currentTimeMillis());
    }

    private boolean mayLog(DropCause cause) {
        long now = TimeUnit.NANOSECONDS.toMinutes(services.env().nanoTime());
        if (now != minute) {
            minute = now;
            lines.clear();
        }
        int logged = lines.getOrDefault(cause, 0);
        if (logged == MAX_LINES_PER_MINUTE) {
            LOG.warn(
                    "Too many drops to log in this minute: {}; GET /api/v1/sessions/drops lists the clients",
                    cause.text());
        }
        if (logged <= MAX_LINES_PER_MINUTE) {
            lines.put(cause, logged + 1);
        }
        return logged < MAX_LINES_PER_MINUTE;
    }

    private static void log(String clientId, DropCause cause, long count, String suffix) {
        String key = cause.key(clientId);
        String messages = count == 1 ? "a message" : count + " messages";
        boolean isExpected = cause.isRequested() || cause == DropCause.REFUSED;
        (isExpected ? LOG.atInfo() : LOG.atWarn())
                .addKeyValue("clientid", clientId)
                .log(
                        "Dropped {} for client {}: {}{}{}",
                        count == 0 ? "any queued messages" : messages,
                        clientId,
                        cause.text(),
                        key.isEmpty() ? "" : "; see " + key,
                        suffix);
    }
}
