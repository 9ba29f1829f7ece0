package org.rmqtt.core.session;

import java.util.Locale;
import org.rmqtt.api.deadletter.DeadLetterStore;
import org.rmqtt.api.event.DropReason;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.core.kind.SessionKind;
import org.rmqtt.core.metrics.Counter;

/** Why messages were dropped, in enough detail to name the setting that prevents it. Plug-ins get the coarser {@link DropReason}. */
public enum DropCause {
    QUEUE_FULL(DropReason.QUEUE_FULL, Counter.DROPPED_QUEUE_FULL),
    MEMORY(DropReason.QUEUE_FULL, Counter.DROPPED_MEMORY),
    TENANT_QUOTA(DropReason.QUEUE_FULL, Counter.DROPPED_QUEUE_FULL),
    EXPIRED(DropReason.EXPIRED, Counter.DROPPED_EXPIRED),
    TOO_LARGE(DropReason.TOO_LARGE, Counter.DROPPED_TOO_LARGE),
    REFUSED(DropReason.REFUSED, Counter.DROPPED_REFUSED),
    DELAYED_LIMIT(DropReason.REFUSED, Counter.DROPPED_REFUSED),
    STORAGE_FAILURE(DropReason.STORAGE_FAILURE, Counter.DROPPED_STORAGE_FAILURE),
    SESSION_EXPIRED(DropReason.SESSION_ENDED, Counter.DROPPED_SESSION_EXPIRED),
    /** It expired early, because a store was full. */
    SESSION_EVICTED(DropReason.SESSION_ENDED, Counter.DROPPED_SESSION_EXPIRED),
    /** By a clean start, or by a newer session of the same client id. */
    SESSION_REPLACED(DropReason.SESSION_ENDED, Counter.DROPPED_SESSION_ENDED),
    /** Together with its connection. */
    SESSION_ENDED(DropReason.SESSION_ENDED, Counter.DROPPED_SESSION_ENDED),
    /** An operator has deleted the session, or purged its queue. */
    DELETED(DropReason.SESSION_ENDED, Counter.DROPPED_SESSION_ENDED);

    final DropReason reason;
    final Counter counter;

    DropCause(DropReason reason, Counter counter) {
        this.reason = reason;
        this.counter = counter;
    }

    static DropCause of(DropReason reason, Session session) {
        return switch (reason) {
            case QUEUE_FULL -> QUEUE_FULL;
            case EXPIRED -> EXPIRED;
            case TOO_LARGE -> TOO_LARGE;
            case REFUSED -> REFUSED;
            case STORAGE_FAILURE -> STORAGE_FAILURE;
            case SESSION_ENDED -> session.endCause();
        };
    }

    /** For a session whose client would be disconnected with this code. */
    static DropCause ofEnd(ReasonCode code) {
        return switch (code) {
            case SESSION_TAKEN_OVER -> SESSION_REPLACED;
            case ADMINISTRATIVE_ACTION -> DELETED;
            default -> SESSION_ENDED;
        };
    }

    String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    /** Whether the client or an operator has asked for the drop. */
    boolean isRequested() {
        return counter == Counter.DROPPED_SESSION_ENDED;
    }

    /** The keys of the broker and the MQTT properties that prevent such drops; empty if there are none. */
    String key(String clientId) {
        SessionKind kind = SessionKind.of(clientId);
        boolean hasOwnLimits = kind instanceof SessionKind.Feed || kind == SessionKind.Client.LINK_SESSION;
        if (hasOwnLimits && this != MEMORY && this != TENANT_QUOTA) {
            return keyOfFeed(clientId, kind instanceof SessionKind.WorkQueue);
        }
        return switch (this) {
            case QUEUE_FULL -> "max_mqueue_len, mqtt.max_mqueue_bytes";
            case MEMORY -> "mqtt.max_memory_percent";
            case TENANT_QUOTA -> "max_queued_bytes";
            case EXPIRED -> "message_expiry_interval, Message Expiry Interval";
            case TOO_LARGE -> "Maximum Packet Size";
            case DELAYED_LIMIT -> "mqtt.delayed_publish_max, mqtt.max_memory_percent";
            case SESSION_EXPIRED ->
                "session_expiry_interval (MQTT 3), Session Expiry Interval, max_session_expiry_interval";
            case SESSION_EVICTED ->
                "mqtt.store_full.session_expiry_interval, storage.disk.max_size, mqtt.max_state_percent";
            case SESSION_REPLACED -> "Clean Start, session_takeover";
            case SESSION_ENDED -> "Clean Session (MQTT 3), Session Expiry Interval";
            case REFUSED, STORAGE_FAILURE, DELETED -> "";
        };
    }

    private String keyOfFeed(String clientId, boolean isWorkQueue) {
        String table = clientId.endsWith(DeadLetterStore.SUFFIX) ? "dead_letters" : "queue";
        return switch (this) {
            case QUEUE_FULL -> isWorkQueue ? "max_size, max_messages" : table + ".max_size, " + table + ".max_messages";
            case EXPIRED, SESSION_EXPIRED -> isWorkQueue ? "Message Expiry Interval" : table + ".max_age";
            default -> "";
        };
    }
}
