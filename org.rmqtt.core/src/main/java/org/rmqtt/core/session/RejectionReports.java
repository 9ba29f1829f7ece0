package org.rmqtt.core.session;

import java.util.Comparator;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.tenant.Tenant;
import org.rmqtt.core.delivery.LoopDelivery;
import org.rmqtt.core.limits.capacity.Rejection;
import org.rmqtt.core.routing.DrainReserve;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells publishers and the log which session causes a lack of capacity. Confined to one loop. */
public final class RejectionReports {
    private static final Logger LOG = LoggerFactory.getLogger(RejectionReports.class);
    private static final String JOURNAL_QUOTA = "storage.disk.max_size";
    private static final int MAX_LINES_PER_MINUTE = 16;

    private final LoopDelivery delivery;

    /** The reasons that have been logged in this minute. */
    private final Set<String> logged = new HashSet<>();

    private long minute;

    RejectionReports(LoopDelivery delivery) {
        this.delivery = delivery;
    }

    /** Logs that a client's message is refused, and returns the Reason String. It names only a session of the client's own tenant. */
    public String refused(Session publisher, Message message, Rejection rejection) {
        String cause = causeOf(publisher.clientId(), message, rejection);
        log("Refused a message from", publisher.clientId(), rejection, cause);
        Tenant tenant = publisher.tenant();
        if (cause == null || publisher.kind().isSiteLink() || !Objects.equals(Tenant.of(cause), tenant)) {
            return rejection.text();
        }
        return text(rejection, tenant == null ? cause : tenant.localClientId(cause));
    }

    /** Logs that an operator's message is refused, and returns the reason. */
    public String ofOperator(Message message, Rejection rejection) {
        String publisher = Objects.requireNonNullElse(message.origin().clientId(), "");
        String cause = causeOf(publisher, message, rejection);
        log("Refused a message from", publisher, rejection, cause);
        return text(rejection, cause);
    }

    /** Logs that an MQTT 3 client or a plug-in is paused. */
    public void paused(Session publisher, Message message, Rejection rejection) {
        log("Paused", publisher.clientId(), rejection, causeOf(publisher.clientId(), message, rejection));
    }

    /** The same for a reason that is no other session. */
    public void paused(Session publisher, String reason) {
        if (isFirstInMinute(reason)) {
            LOG.warn("Paused {}: {}", SessionNames.describe(publisher.clientId()), reason);
        }
    }

    /** The settings that have refused a message, for its drop record. */
    String limitOf(Session publisher, Message message, Rejection rejection) {
        if (rejection != Rejection.QUEUE_FULL) {
            return JOURNAL_QUOTA;
        }
        String full = causeOf(publisher.clientId(), message, rejection);
        return full == null ? "" : SessionNames.describe(full) + ": " + keysOf(full);
    }

    private String keysOf(String fullSession) {
        // the journal's last tenth closes a large queue, whatever its own limits
        return DropCause.QUEUE_FULL.key(fullSession) + (isJournalTight() ? ", " + JOURNAL_QUOTA : "");
    }

    private boolean isJournalTight() {
        return delivery.persistence().journal().node().usage().isNearReserve();
    }

    /** The client id of a full queue that a message would go to, or of the largest queue in a full journal. */
    private @Nullable String causeOf(String publisher, Message message, Rejection rejection) {
        if (rejection == Rejection.STORAGE_FULL) {
            return isJournalTight() ? delivery.memory().budget().space().largeQueue() : null;
        }
        if (rejection != Rejection.QUEUE_FULL) {
            return null;
        }
        return delivery.reservesFor(publisher, message.topic(), false).stream()
                .map(DrainReserve::clientId)
                .filter(clientId -> !clientId.isEmpty())
                .min(Comparator.naturalOrder())
                .orElse(null);
    }

    private static String text(Rejection rejection, @Nullable String cause) {
        if (cause == null) {
            return rejection.text();
        }
        return rejection.text()
                + (rejection == Rejection.QUEUE_FULL ? ": " : "; its largest owner is ")
                + SessionNames.describe(cause);
    }

    private void log(String event, String publisher, Rejection rejection, @Nullable String cause) {
        if (!isFirstInMinute(cause == null ? rejection.text() : cause)) {
            return;
        }
        String keys = cause != null && rejection == Rejection.QUEUE_FULL ? keysOf(cause) : JOURNAL_QUOTA;
        String command = cause == null ? null : SessionNames.deletion(cause);
        LOG.warn(
                "{} {}: {}; see {}{}",
                event,
                SessionNames.describe(publisher),
                text(rejection, cause),
                keys,
                command == null ? "" : ". To delete that session with its queue: " + command);
    }

    private boolean isFirstInMinute(String reason) {
        long now = TimeUnit.NANOSECONDS.toMinutes(delivery.env().nanoTime());
        if (now != minute) {
            minute = now;
            logged.clear();
        }
        return logged.size() < MAX_LINES_PER_MINUTE && logged.add(reason);
    }
}
