package org.rmqtt.core.broker;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.broker.SpaceOwner;
import org.rmqtt.api.broker.SpaceView.Share;
import org.rmqtt.api.broker.SpaceView.Store;
import org.rmqtt.api.journal.TimedStore;
import org.rmqtt.api.operation.AlarmKind;
import org.rmqtt.api.operation.AlarmSource.Condition;
import org.rmqtt.core.journal.JournalAttachment;
import org.rmqtt.core.journal.NodeJournal;
import org.rmqtt.core.limits.capacity.StoreUsage;
import org.rmqtt.core.limits.space.FillForecast;
import org.rmqtt.core.session.SessionNames;

/**
 * The alarm {@code space}: for each store that is nearly full, and for the journal from half of its limit, or if it is full within a day.
 * Each poll is a sample of the journal's growth. Thread-safe; not for a loop.
 */
final class SpaceAlarms {
    private static final int RAISE_PERCENT = 50;
    private static final int CLEAR_PERCENT = 45;
    private static final Duration RAISE_TIME = Duration.ofDays(1);
    private static final Duration CLEAR_TIME = Duration.ofDays(2);
    private static final int OWNERS = 3;

    private final Broker broker;
    private final SpaceMonitor monitor;
    private final FillForecast forecast = new FillForecast();
    private boolean isJournalFilling;

    /** How many censuses had ended when the journal began to count as filling. */
    private long censusesBefore;

    SpaceAlarms(Broker broker, SpaceMonitor monitor) {
        this.broker = broker;
        this.monitor = monitor;
    }

    synchronized List<Condition> conditions() {
        StoreUsage live = liveJournalUsage();
        Duration left = forecast.update(
                        TimeUnit.NANOSECONDS.toMillis(broker.env().nanoTime()), live)
                .filter(time -> time.compareTo(isJournalFilling ? CLEAR_TIME : RAISE_TIME) < 0)
                .orElse(null);
        if (!isJournalFilling) {
            censusesBefore = monitor.censuses();
        }
        isJournalFilling = left != null || live.isAbove(isJournalFilling ? CLEAR_PERCENT : RAISE_PERCENT);
        monitor.setOwnersWanted(isJournalFilling);

        List<Condition> found = new ArrayList<>();
        for (Store store : Store.values()) {
            StoreUsage usage = monitor.usage(store);
            // the early alarm waits for a census, since its notification is sent only once
            boolean isEarly = store == Store.JOURNAL && isJournalFilling && monitor.censuses() > censusesBefore;
            if (isEarly || usage.isNearReserve()) {
                String text = text(store, usage, store == Store.JOURNAL ? left : null);
                found.add(new Condition(AlarmKind.SPACE, word(store), text));
            }
        }
        return found;
    }

    /** Without the records that compaction will remove, which grow with any traffic. */
    private StoreUsage liveJournalUsage() {
        JournalAttachment journal = broker.nodeDelivery().journal().current();
        return journal == null
                ? StoreUsage.UNLIMITED
                : new StoreUsage(Math.max(0, journal.usedBytes() - journal.reclaimableBytes()), journal.limitBytes());
    }

    private String text(Store store, StoreUsage usage, @Nullable Duration left) {
        String text = title(store) + " is " + percent(usage.used(), usage) + "% full";
        NodeJournal node = broker.nodeDelivery().journal();
        JournalAttachment journal = node.current();
        if (store == Store.JOURNAL && journal != null && journal.limitBytes() < journal.quotaBytes() / 10 * 9) {
            TimedStore disk = journal.backend().timed();
            text += " because other files fill " + (disk == null ? "its disk" : "the disk of " + disk.location())
                    + ": it uses " + usage.used() + " of its " + journal.quotaBytes() + " bytes. Free disk space";
            if (node.isCrowdedOut()) {
                return text;
            }
        }
        if (left != null) {
            text += ". At its present growth it is full in " + describe(left);
        }
        List<Share> largest = monitor.shares(store)
                .filter(share -> share.bytes() > usage.used() / 100)
                .sorted(Comparator.comparing(share -> !share.isLarge()))
                .limit(OWNERS)
                .toList();
        String owners = largest.stream().map(share -> describe(share, usage)).collect(Collectors.joining(", "));
        return text + (owners.isEmpty() ? "" : ". Largest owners: " + owners)
                + ". Above 90%, an owner of more than 10% gets no more" + remedy(largest);
    }

    /** The command for the largest owner that is a client's session. */
    private static String remedy(List<Share> largest) {
        return largest.stream()
                .map(Share::owner)
                .filter(owner -> owner.data() == SpaceOwner.Data.SESSIONS && owner.type() == SpaceOwner.Type.CLIENT)
                .flatMap(owner -> Stream.ofNullable(SessionNames.deletion(owner.name())))
                .findFirst()
                .map(command -> ". To delete a forgotten session with its queue: " + command)
                .orElse("");
    }

    private static String title(Store store) {
        return switch (store) {
            case JOURNAL -> "The journal";
            case STATE -> "The memory for client state";
            case RETAINED -> "The retained index";
            case DELAYED -> "The store of delayed messages";
            case WILLS -> "The memory for wills";
        };
    }

    private static String describe(Duration time) {
        return time.toHours() < 2 ? Math.max(1, time.toMinutes()) + " min" : time.toHours() + " h";
    }

    private static String describe(Share share, StoreUsage usage) {
        long percent = percent(share.bytes(), usage);
        return describe(share.owner()) + " (" + word(share.owner().data()) + ", " + (percent == 0 ? "<1" : percent)
                + "%)";
    }

    static String describe(SpaceOwner owner) {
        return owner.type() == SpaceOwner.Type.CLIENT
                ? SessionNames.describe(owner.name())
                : word(owner.type()) + " " + SessionNames.quote(owner.name());
    }

    private static long percent(long bytes, StoreUsage usage) {
        return Math.min(100, bytes * 100 / Math.max(1, usage.limit()));
    }

    private static String word(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
