package org.rmqtt.bridge;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.rmqtt.api.event.DropReason;
import org.rmqtt.api.feed.Feed;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.retry.FailurePolicy.Verdict;
import org.rmqtt.api.time.BrokerTime;
import org.rmqtt.bridge.Parcel.Stage;

/**
 * The messages of a bridge between its feed and the server's response; the feed's window bounds them. Confined to the thread of the bridge,
 * except for {@link #offer} and the outcomes of parcels.
 */
final class Outlet {
    /** Suspects are reported, and a window that does not move counts as stalled, after this time. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final int MAX_SENT_AHEAD = 1024;

    private final Site site;
    private final Router router;
    private final LongSupplier clock;
    private final long maxAgeMillis;
    private final Queue<Feed.Batch> offered = new ConcurrentLinkedQueue<>();
    private final Deque<Load> loads = new ArrayDeque<>();
    private final Deque<Parcel> unsent = new ArrayDeque<>();

    /** One for each entry. */
    private final List<Suspects> suspects;

    private final TransientErrors transientErrors = new TransientErrors();
    private final SlowStart slowStart;
    private final BlockingParcel blocking = new BlockingParcel();

    /** The parcels that have a response, on their way to the thread of the bridge. */
    private final Queue<Parcel> outcomes = new ConcurrentLinkedQueue<>();

    /** Whether one of those is a failure or a trial, so that sending has to wait for the decision. */
    private volatile boolean isUndecided;

    /** Dead letters that could not be stored. */
    private final Queue<Parcel> unstored = new ConcurrentLinkedQueue<>();

    /** The ids of samples that were delivered before their turn. The oldest is evicted, and is then delivered twice. */
    private final Set<String> sentAhead = Collections.synchronizedSet(new LinkedHashSet<>());

    private volatile boolean hasSentAhead;
    private volatile boolean hasAnswer;
    private volatile boolean hasSuspects;
    private boolean hasRejection;

    /** The position of the last message that the feed has offered. */
    private long position;

    /** The window counts as stalled from this time on, unless the number of open parcels changes. */
    private long stallNanos;

    private int lastOpen;
    private long sentNanos;

    /** When the last message that the feed has offered was published. */
    private long offeredMillis;

    Outlet(Site site, List<Route> routes, Duration maxAge, LongSupplier clock, RandomGenerator random) {
        this.site = site;
        this.router = new Router(routes);
        this.clock = clock;
        this.maxAgeMillis = maxAge.toMillis();
        this.suspects = routes.stream()
                .map(route -> new Suspects(site.timeout().toNanos(), unsent, random))
                .toList();
        this.slowStart = new SlowStart(site.timeout().toNanos());
    }

    Site site() {
        return site;
    }

    void offer(Feed.Batch batch) {
        offered.add(batch);
        site.wake();
    }

    /** Forgets what is settled; returns whether messages that were being sent are withdrawn or skipped. */
    boolean sweep() {
        offered.removeIf(Feed.Batch::isWithdrawn);
        loads.removeIf(load -> load.open() == 0);
        boolean hasWithdrawn = loads.removeIf(Load::isWithdrawn);
        if (hasWithdrawn) {
            suspects.forEach(Suspects::removeWithdrawn);
        }
        boolean hasSkipped = blocking.skipped().map(this::skip).orElse(false);
        blocking.update(this::parcels);
        return hasWithdrawn || hasSkipped;
    }

    /** Has the oldest failed message moved to the dead letters; returns false if there is none. Any thread. */
    boolean requestSkip() {
        boolean isRequested = blocking.requestSkip();
        site.wake();
        return isRequested;
    }

    /** Returns whether the link expects to be given the message again. One that is in flight is skipped when it fails. */
    private boolean skip(Parcel parcel) {
        readOutcomes(clock.getAsLong());
        Stage stage = parcel.stage;
        if (parcel.load.isWithdrawn() || (stage != Stage.UNSENT && stage != Stage.HELD)) {
            return false;
        }
        suspects.get(parcel.route()).remove(parcel);
        parcel.failure = "skipped by an operator" + (parcel.rejection == null ? "" : ": " + parcel.rejection);
        deadLetter(parcel, stage, parcel.failure);
        return stage == Stage.UNSENT && parcel.note() != null;
    }

    /** Whether no response is awaited and nothing is to be sent. Suspects may still wait. */
    boolean isIdle() {
        return offered.isEmpty()
                && open() <= suspects.stream().mapToInt(Suspects::size).sum();
    }

    private int open() {
        return loads.stream().mapToInt(Load::open).sum();
    }

    /** Whether a wait for a response has outlasted the timeout and the transfer time of the largest message in flight. */
    boolean isOverdue(long waitedNanos) {
        long excess = waitedNanos - site.timeout().toNanos();
        return excess > 0
                && inFlight()
                        .noneMatch(parcel -> excess
                                <= site.transferTime(parcel.message().payload().length)
                                        .toNanos());
    }

    private Stream<Parcel> inFlight() {
        return Stream.concat(
                parcels().filter(parcel -> parcel.stage == Stage.IN_FLIGHT),
                suspects.stream().flatMap(entry -> entry.sampleInFlight().stream()));
    }

    /** Frees the window before the oldest batch of the feed is complete, which takes minutes on a slow link. */
    void acknowledgeSettled() {
        if (!loads.isEmpty()) {
            loads.element().acknowledgeSettled();
        }
    }

    /** Whether a message has been settled since the last call. */
    boolean takeAnswer() {
        boolean had = hasAnswer;
        hasAnswer = false;
        return had;
    }

    /** Whether the server has rejected a message or a batch since the last call. */
    boolean takeRejection() {
        boolean had = hasRejection;
        hasRejection = false;
        return had;
    }

    /** Why the destination of an entry seems to be at fault; empty if none does. */
    String trouble() {
        long now = clock.getAsLong();
        return suspects.stream()
                .filter(entry -> !entry.isEmpty() && now - entry.sinceNanos() >= PATIENCE_NANOS)
                .map(Suspects::trouble)
                .findFirst()
                .orElse("");
    }

    /** See {@link Site#oldestPendingMillis}. */
    long oldestPendingMillis() {
        Feed.Queue queue = site.queue();
        if (!hasSuspects) {
            return queue.messages() == 0 ? Long.MAX_VALUE : queue.oldestMillis();
        }
        return parcels()
                .filter(parcel -> parcel.stage != Stage.SETTLED && parcel.rejection == null)
                .mapToLong(parcel -> parcel.queuedMillis)
                .min()
                .orElse(behindWindow() > 0 ? offeredMillis : Long.MAX_VALUE);
    }

    // ---- sending

    /** Sends what the link accepts. */
    void send(Link link) throws Exception {
        long now = clock.getAsLong();
        for (int left = offered.size(); left > 0; left--) {
            unpack(offered.remove());
            stallNanos = now + PATIENCE_NANOS;
        }
        decide(link, now);
        long nowMillis = BrokerTime.millis();
        Inlet inlet = site.inlet();
        while (!unsent.isEmpty()
                && !inlet.hasFailed()
                && !isUndecided
                && send(link, unsent.element(), now, nowMillis)) {
            unsent.remove();
        }
        link.flush();
        if (hasSuspects && unsent.isEmpty() && suspects.stream().anyMatch(Suspects::hasNextProbe)) {
            site.wake();
        }
    }

    private boolean send(Link link, Parcel parcel, long now, long nowMillis) throws Exception {
        if (parcel.stage != Stage.UNSENT) {
            return true;
        }
        String failure = parcel.failure;
        if (hasSentAhead
                && (parcel.load.isQueued() ? sentAhead.remove(parcel.id()) : sentAhead.contains(parcel.id()))) {
            parcel.load.settle(parcel);
        } else if (!parcel.wasSent && isOld(parcel, nowMillis)) {
            expire(parcel);
        } else if (failure != null) {
            deadLetter(parcel, Stage.UNSENT, failure);
        } else if (!suspects.get(parcel.route()).holds(parcel)) {
            return slowStart.admits(parcel, now) && handOver(link, parcel, now);
        }
        return true;
    }

    private boolean handOver(Link link, Parcel parcel, long now) throws Exception {
        if (!parcel.load.move(parcel, Stage.UNSENT, Stage.IN_FLIGHT)) {
            return true;
        }
        suspects.get(parcel.route()).started(parcel, now);
        try {
            if (!link.send(parcel)) {
                return !parcel.load.move(parcel, Stage.IN_FLIGHT, Stage.UNSENT);
            }
        } catch (RejectedException e) {
            rejected(parcel, Words.of(e), e.mayBeOutage());
        } catch (IllegalArgumentException e) {
            deadLetter(parcel, Stage.IN_FLIGHT, Words.of(e));
        }
        if (parcel.wasSent) {
            site.meters().add(Meters.Count.REPEATED, 1);
        }
        parcel.wasSent = true;
        sentNanos = now;
        slowStart.sent(parcel, now);
        return true;
    }

    /** A retained message is a state, and only its own expiry ends it. A dead letter that is retried has the age of its retry. */
    private boolean isOld(Parcel parcel, long nowMillis) {
        Message message = parcel.message();
        return parcel.queuedMillis == message.createdMillis() && message.isExpired(nowMillis)
                || !message.retain() && nowMillis - parcel.queuedMillis > maxAgeMillis;
    }

    private void expire(Parcel parcel) {
        String rejection = parcel.rejection;
        if (rejection == null || (parcel.isAmbiguous && !parcel.attempts.isBlamed())) {
            if (settle(parcel, Meters.Count.DROPPED)) {
                parcel.load.recordDrop(parcel.place, DropReason.EXPIRED);
            }
        } else {
            deadLetter(parcel, Stage.UNSENT, rejection);
        }
    }

    private void unpack(Feed.Batch batch) {
        Load load = new Load(this, batch);
        List<Message> messages = batch.messages();
        for (int place = 0; place < messages.size(); place++) {
            router.route(load, place, ++position, messages.get(place));
            offeredMillis = messages.get(place).createdMillis();
        }
        if (load.open() == 0) {
            batch.acknowledge();
        } else {
            loads.add(load);
            unsent.addAll(load.parcels());
        }
    }

    /** The parcels that a message would become. They must not be settled. */
    List<Parcel> preview(Message message) {
        Load load = new Load(this, null);
        router.match(load, message);
        return load.parcels();
    }

    /** A batch was rejected as a whole: its parcels are next to be sent, in smaller batches. */
    void putBack(List<Parcel> batch) {
        hasRejection = true;
        transientErrors.endRetries();
        for (int i = batch.size() - 1; i >= 0; i--) {
            Parcel parcel = batch.get(i);
            if (parcel.load.move(parcel, Stage.IN_FLIGHT, Stage.UNSENT)) {
                parcel.wasSent = false;
                unsent.addFirst(parcel);
            }
        }
    }

    /**
     * The link is closed: what has no response is sent again, and what has one leaves the queue.
     *
     * @param isNewLink whether what the link has noted is of no use
     */
    void rewind(boolean isNewLink) {
        unsent.clear();
        for (Load load : loads) {
            load.acknowledgeSettled();
            unsent.addAll(load.rewind());
            if (isNewLink) {
                load.parcels().forEach(parcel -> parcel.note(null));
            }
        }
        suspects.forEach(isNewLink ? Suspects::removeWithdrawn : Suspects::rewind);
        slowStart.restart();
    }

    // ---- evidence

    /** Records an ambiguous error, and returns whether it has lasted long enough to suspect a message. */
    boolean persists(List<Parcel> batch, String error) {
        boolean persists = transientErrors.persists(error, batch.get(0).attempts, batch.size());
        if (persists && batch.size() == 1) {
            batch.get(0).ambiguousError = error;
        }
        return persists;
    }

    /** The link has failed. Returns whether that makes a message a suspect, whose backoff then replaces that of the link. */
    boolean linkFailed(Link link, Throwable cause) {
        readOutcomes(clock.getAsLong());
        parcels().filter(parcel -> parcel.stage == Stage.IN_FLIGHT).forEach(blocking::failed);
        if (link.isolatesFailures() || UnavailableException.isCauseOf(cause)) {
            return false;
        }
        List<Parcel> inFlight = inFlight().toList();
        if (!(link instanceof BatchLink)) {
            inFlight.forEach(parcel -> parcel.linkFailures++);
        }
        // the text of a connection error varies
        String kind = clock.getAsLong() - sentNanos >= site.timeout().toNanos() / 2 ? "timeout" : "disconnect";
        if (inFlight.size() > 1) {
            transientErrors.endRetries();
        }
        if (inFlight.size() != 1 || !persists(inFlight, kind)) {
            return false;
        }
        rejected(inFlight.get(0), Words.of(cause), true);
        return true;
    }

    private Stream<Parcel> parcels() {
        return loads.stream().flatMap(load -> load.parcels().stream());
    }

    private void readOutcomes(long now) {
        isUndecided = false;
        for (Parcel parcel = outcomes.poll(); parcel != null; parcel = outcomes.poll()) {
            if (parcel.stage == Stage.HELD) {
                hasRejection = true;
                parcel.wasSent = false;
            }

            Suspects entry = suspects.get(parcel.route());
            String rejection = parcel.rejection;
            if (rejection == null) {
                transientErrors.accepted(parcel.ambiguousError);
                entry.accepted(parcel, now);
                continue;
            }
            transientErrors.endRetries();
            blocking.failed(parcel);
            if (!parcel.load.isWithdrawn() && entry.failed(parcel, now) == Verdict.DEAD_LETTER) {
                if (parcel.isAmbiguous) {
                    transientErrors.suspectConfirmed();
                }
                deadLetter(parcel, Stage.HELD, rejection);
            } else if (!parcel.load.isQueued()) {
                // a sample is tried once
                parcel.load.settle(parcel);
            }
        }
    }

    private void decide(Link link, long now) {
        for (Parcel parcel = unstored.poll(); parcel != null; parcel = unstored.poll()) {
            if (!parcel.load.isWithdrawn() && parcel.load.move(parcel, Stage.STORING, Stage.UNSENT)) {
                unsent.addFirst(parcel);
            }
        }
        long maxBackoff = site.reconnectInterval().toNanos();
        suspects.forEach(entry -> entry.setMaxBackoff(maxBackoff));
        readOutcomes(now);
        boolean supportsTrial = link instanceof BatchLink<?> batches && batches.supportsTrial();
        if (hasSuspects && isStalled(now)) {
            resolveStall(now, supportsTrial);
        }
        boolean hasAny = false;
        for (Suspects entry : suspects) {
            entry.decide(now, supportsTrial);
            hasAny |= !entry.isEmpty() || entry.size() > 0;
        }
        hasSuspects = hasAny;
        if (hasAny) {
            loads.forEach(Load::acknowledgeSettled);
        }
    }

    /** Whether suspects block the window, so that the messages behind it cannot provide evidence. */
    private boolean isStalled(long now) {
        if (open() != lastOpen) {
            lastOpen = open();
            stallNanos = now + PATIENCE_NANOS;
        }
        return now - stallNanos >= 0
                && suspects.stream().allMatch(Suspects::isExhausted)
                && isIdle()
                && behindWindow() > 0;
    }

    private long behindWindow() {
        return site.queue().messages()
                - loads.stream().mapToLong(Load::openMessages).sum();
    }

    /** If other entries work, the suspects make room for them. Otherwise the newest message of the queue is tried, as a sample. */
    private void resolveStall(long now, boolean supportsTrial) {
        stallNanos = now + Math.max(PATIENCE_NANOS, site.reconnectInterval().toNanos());
        long accepted = suspects.stream()
                .filter(Suspects::isEmpty)
                .mapToLong(Suspects::acceptedPosition)
                .max()
                .orElse(0);
        boolean hasEvidence = false;
        for (Suspects entry : suspects) {
            hasEvidence |= entry.borrowEvidence(accepted, now);
        }
        if (!hasEvidence) {
            site.newest().ifPresent(newest -> sample(newest, supportsTrial));
        }
    }

    private void sample(Message newest, boolean isTrial) {
        Load load = new Load(this, null);
        router.route(load, 0, position + behindWindow(), newest);
        for (Parcel parcel : load.parcels()) {
            if (parcel.failure == null && !sentAhead.contains(parcel.id())) {
                parcel.isAlone = true;
                parcel.isTrial = isTrial;
                unsent.add(parcel);
            }
        }
    }

    // ---- outcomes, on any thread

    void delivered(Parcel parcel) {
        parcel.rejection = null;
        if (parcel.isTrial) {
            hold(parcel);
            return;
        }
        if (!parcel.load.isQueued()) {
            rememberSentAhead(parcel);
        }
        outcomes.add(parcel);
        settle(parcel, Meters.Count.SENT);
    }

    private void rememberSentAhead(Parcel sample) {
        synchronized (sentAhead) {
            sentAhead.add(sample.id());
            if (sentAhead.size() > MAX_SENT_AHEAD) {
                sentAhead.remove(sentAhead.iterator().next());
            }
        }
        hasSentAhead = true;
    }

    void rejected(Parcel parcel, String reason, boolean isAmbiguous) {
        if (parcel.stage == Stage.IN_FLIGHT) {
            parcel.rejection = reason;
            parcel.isAmbiguous = isAmbiguous;
            hold(parcel);
        }
    }

    private void hold(Parcel parcel) {
        if (parcel.load.move(parcel, Stage.IN_FLIGHT, Stage.HELD)) {
            outcomes.add(parcel);
            isUndecided = true;
            site.wake();
        }
    }

    private void deadLetter(Parcel parcel, Stage from, String reason) {
        if (!parcel.load.isQueued()) {
            settle(parcel, Meters.Count.REFUSED);
        } else if (parcel.load.move(parcel, from, Stage.STORING)) {
            Inlet connection = site.inlet();
            site.deadLetterInlet()
                    .deadLetter(
                            Rejection.outgoing(parcel.published, parcel.route(), reason), parcel.load.sourceOf(parcel))
                    .whenComplete((stored, failure) -> {
                        if (failure == null) {
                            settle(parcel, Meters.Count.REFUSED);
                        } else {
                            unstored.add(parcel);
                            // the next attempt waits for the reconnect backoff
                            connection.fail(failure);
                        }
                    });
        }
    }

    /** A sample is counted only if it was delivered: otherwise its turn comes later. */
    boolean settle(Parcel parcel, Meters.Count as) {
        boolean isFirst = parcel.load.settle(parcel);
        if (isFirst && (parcel.load.isQueued() || as == Meters.Count.SENT)) {
            site.meters().add(as, 1);
        }
        if (!hasAnswer) {
            hasAnswer = true;
        }
        if (hasSuspects || slowStart.isActive()) {
            site.wake();
        }
        return isFirst;
    }
}
