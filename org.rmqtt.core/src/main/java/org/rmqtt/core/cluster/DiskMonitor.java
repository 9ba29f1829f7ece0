package org.rmqtt.core.cluster;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.rmqtt.api.journal.TimedStore;
import org.rmqtt.api.operation.AlarmKind;
import org.rmqtt.api.operation.AlarmSource.Condition;
import org.rmqtt.core.cluster.DiskWatch.Failure;
import org.rmqtt.core.cluster.DiskWatch.Limits;
import org.rmqtt.core.journal.JournalAttachment;
import org.rmqtt.core.journal.NodeJournal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Watches each store of this node, since they may be on different volumes. Thread-safe; it samples on the cluster's thread. */
public final class DiskMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(DiskMonitor.class);

    private final ScheduledExecutorService thread;
    private final NodeJournal nodeJournal;
    private final MemberState state;
    private final DiskReports reports;
    private final Withdrawal withdrawal;
    private final DiskWatch journal = new DiskWatch();
    private final DiskWatch log = new DiskWatch();

    /** No acknowledgement waits for these, so they only raise the alarm. */
    private final Map<TimedStore, DiskWatch> others = new ConcurrentHashMap<>();

    private volatile Limits limits = new Limits(1000, 10_000);
    private List<String> failedLocations = List.of();

    DiskMonitor(
            ScheduledExecutorService thread,
            NodeJournal nodeJournal,
            MemberState state,
            DiskReports reports,
            Withdrawal withdrawal) {
        this.thread = thread;
        this.nodeJournal = nodeJournal;
        this.state = state;
        this.reports = reports;
        this.withdrawal = withdrawal;
    }

    /** Sets {@code node.disk_slow_latency} and {@code node.disk_timeout}. */
    public void configure(Duration slowLatency, Duration timeout) {
        limits = new Limits(slowLatency.toMillis(), timeout.toMillis());
    }

    /** Watches the store of a plug-in. */
    public void add(TimedStore store) {
        others.put(store, new DiskWatch());
    }

    /** Undoes {@link #add}. */
    public void remove(TimedStore store) {
        others.remove(store);
    }

    void scheduleSample() {
        Future<?> unused = thread.schedule(this::sample, DiskWatch.SAMPLE_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void sample() {
        scheduleSample();
        try {
            boolean isCompared = reports.hasReports();
            JournalAttachment attached = nodeJournal.current();
            journal.sample(attached == null ? null : attached.backend().timed(), limits, isCompared);
            log.sample(state.log() instanceof TimedStore timed ? timed : null, limits, isCompared);
            withdrawal.check(journal, log);
            others.forEach(this::sampleOther);
            logChanges();
        } catch (RuntimeException e) {
            LOG.error("The periodic disk check failed", e);
        }
    }

    private void sampleOther(TimedStore store, DiskWatch watch) {
        try {
            watch.sample(store, limits, false);
        } catch (RuntimeException | LinkageError e) {
            others.remove(store);
            LOG.warn(
                    "The store {} has failed, and its disk is no longer watched",
                    store.getClass().getName(),
                    e);
        }
    }

    private void logChanges() {
        List<String> before = failedLocations;
        failedLocations = failures().map(Failure::location).toList();
        failures()
                .filter(failure -> !before.contains(failure.location()))
                .forEach(failure -> LOG.warn("node.disk_timeout has passed: {}", failure.text()));
        before.stream()
                .filter(location -> !failedLocations.contains(location))
                .forEach(location -> LOG.info("The disk of {} has recovered", location));
    }

    private Stream<Failure> failures() {
        return Stream.concat(Stream.of(journal, log), others.values().stream())
                .flatMap(watch -> Stream.ofNullable(watch.failure()));
    }

    /** The higher latency of the journal and the log. */
    long latencyMillis() {
        return Math.max(journal.latencyMillis(), log.latencyMillis());
    }

    /** Describes the stall of the journal while it lasts; otherwise empty. */
    public String journalStall() {
        Failure failure = journal.failure();
        return failure != null && journal.latencyMillis() >= limits.timeoutMillis() ? failure.text() : "";
    }

    /** The alarms. They include those of other nodes, whose own monitoring may be blocked by the same disk. */
    public List<Condition> conditions() {
        return Stream.concat(
                        failures().map(failure -> new Condition(AlarmKind.DISK, failure.location(), failure.text())),
                        reports.failures().entrySet().stream()
                                .map(peer -> new Condition(
                                        AlarmKind.DISK,
                                        "node " + peer.getKey(),
                                        "on node " + peer.getKey() + ", " + peer.getValue())))
                .toList();
    }
}
