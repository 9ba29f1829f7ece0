package org.rmqtt.session.storage.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.rmqtt.api.journal.Journal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The records of a journal in Redis, under one prefix, for one process at a time. What has been sent is remembered for a while: if
 * Redis comes back without the last of it, it is sent again. Nothing is forgotten before the replicas have it. Used by one thread, but for {@link #read}, which is for another one.
 */
final class RedisStore implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(RedisStore.class);

    /** Steps that are sent before the first one is confirmed. */
    private static final int MOST_UNDER_WAY = 32;

    private static final int ANSWER_BYTES = 1024 * 1024;

    /** The heap that an argument of a step takes besides its bytes. */
    private static final int ARGUMENT_BYTES = 32;

    /** Changes nothing, because no step has its number. Its reply has the last step that was done. */
    private static final Step PROBE = new Step(0, List.of());

    private static final long RECHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Redis has not got what it had, or somebody else has taken the keys. */
    static final class LostException extends IOException {
        private static final long serialVersionUID = 1;

        LostException(String message) {
            super(message);
        }
    }

    /**
     * Who uses the keys.
     *
     * @param folder tells data folders apart
     * @param words for people; it may look the host name up, so only the thread that claims the store calls it
     */
    record User(String folder, Supplier<String> words) {
        User(String folder, String words) {
            this(folder, () -> words);
        }
    }

    private record Step(long number, List<byte[]> changes, long size) {
        Step(long number, List<byte[]> changes) {
            this(
                    number,
                    changes,
                    changes.stream()
                            .mapToLong(each -> ARGUMENT_BYTES + each.length)
                            .sum());
        }
    }

    private final RedisLink link;
    private final RedisLink readingLink;
    private final Replicas replicas;
    private final User user;
    private final String prefix;
    private final long mostRemembered;

    /** What Redis calls this process since it has taken the keys; empty before. */
    private String name = "";

    private long lastStep;
    private boolean isFull;
    private final Deque<Step> underWay = new ArrayDeque<>();

    /** Those that Redis has confirmed lately, the oldest first. */
    private final Deque<Step> remembered = new ArrayDeque<>();

    private long rememberedBytes;

    /** The last step that a failover cannot lose; -1 while it could lose the claim too. */
    private long replicatedStep = -1;

    /** The replica is behind, and the remembered steps stand in for it. */
    private boolean isDegraded;

    private long checkedNanos;

    /** The name and the last step of the changes that are complete, for {@link #read}. */
    private volatile List<String> completed = List.of("", "0");

    /**
     * A store that is not connected.
     *
     * @param prefix nobody else uses it
     * @param mostRemembered how many bytes are remembered of what Redis has confirmed
     * @param minReplicas how many replicas must have a change, or {@link Replicas#AUTO}
     */
    RedisStore(
            List<RedisAddress> servers,
            int timeoutMillis,
            String prefix,
            User user,
            long mostRemembered,
            int minReplicas) {
        KnownServers known = new KnownServers(servers);
        link = new RedisLink(known, timeoutMillis);
        readingLink = new RedisLink(known, timeoutMillis);
        replicas = new Replicas(link, minReplicas, timeoutMillis);
        this.prefix = prefix;
        this.user = user;
        this.mostRemembered = mostRemembered;
    }

    /** A script with its keys, which have to be on one server of a cluster. */
    private List<byte[]> script(String text, String... arguments) {
        List<byte[]> script = new ArrayList<>();
        script.add(text.getBytes(UTF_8));
        script.add(Steps.bytes(2));
        script.add(("{" + prefix + "}:journal").getBytes(UTF_8));
        script.add(("{" + prefix + "}:records:").getBytes(UTF_8));
        for (String argument : arguments) {
            script.add(argument.getBytes(UTF_8));
        }
        return script;
    }

    /**
     * Takes the keys, if nobody else uses them.
     *
     * @return the last record that counts
     */
    long claim() throws IOException {
        if (link.connect()) {
            link.learnCluster();
        }
        String newName = UUID.randomUUID().toString();
        Object answer = link.call(
                script(Scripts.CLAIM, newName, name, user.folder(), user.words().get()));
        if (answer instanceof byte[] other) {
            throw new IOException("the prefix " + prefix + " in Redis is in use by " + new String(other, UTF_8)
                    + "; each broker needs its own prefix");
        }
        name = newName;
        underWay.clear();
        remembered.clear();
        rememberedBytes = 0;
        lastStep = 0;

        replicatedStep = -1;
        return (Long) answer;
    }

    String prefix() {
        return prefix;
    }

    /** What the operator of Redis should know. */
    List<String> remarks() throws IOException {
        link.connect();
        String state = new String((byte[]) link.call(script(Scripts.STATE)), UTF_8);
        List<String> remarks = new ArrayList<>();
        if (state.contains("aof_enabled:0")) {
            remarks.add("Redis has no append-only file (AOF): sessions are lost if Redis and the broker stop"
                    + " at the same time");
        }
        if (!state.contains("maxmemory:0") && !state.contains("maxmemory_policy:noeviction")) {
            remarks.add("Redis evicts sessions when its memory is full, unless its maxmemory-policy is noeviction");
        }
        return remarks;
    }

    /**
     * Makes changes; they are in Redis, and safe from a failover, when this returns. If it throws, it is to be called again with the same steps.
     *
     * @throws LostException if Redis does not know this process any more
     */
    void change(Steps steps) throws IOException {
        do {
            write(steps);
        } while (!replicate() || steps.hasNext());
        completed = List.of(name, Long.toString(lastStep));
    }

    private boolean maySend(Steps steps) {
        return steps.hasNext() && rememberedBytes <= mostRemembered;
    }

    private void write(Steps steps) throws IOException {
        while (maySend(steps) || !underWay.isEmpty()) {
            if (link.connect()) {
                for (Step step : underWay) {
                    send(step);
                }
            }
            if (maySend(steps) && underWay.size() < MOST_UNDER_WAY) {
                Step step = new Step(++lastStep, steps.next());
                underWay.add(step);
                send(step);
            } else {
                List<?> reply = (List<?>) link.receive();
                isFull = reply.get(1).equals(1L);
                confirm((Long) reply.get(0));
            }
        }
    }

    /**
     * Waits until the replicas have all steps. While a replica is behind, steps that can all be resent to it from memory count too, so that
     * its restart does not pause the broker. Returns false if steps have to be sent again.
     */
    private boolean replicate() throws IOException {
        boolean canResend = !replicas.isStrict() && replicatedStep >= 0 && rememberedBytes <= mostRemembered;
        boolean isNewConnection = link.connect();
        if (isNewConnection && !probe()) {
            return false;
        }
        int required = replicas.required();
        if (required > 0 && isDegraded && canResend && System.nanoTime() - checkedNanos < RECHECK_NANOS) {
            return true;
        }
        if (required == 0 || replicas.await(!isDegraded || !canResend)) {
            if (isDegraded) {
                LOG.info(required == 0 ? "Redis has no replica to wait for" : "The Redis replica has caught up");
            }
            isDegraded = false;
            replicatedStep = lastStep;
            forget();
            return true;
        }
        checkedNanos = System.nanoTime();
        if (canResend && !isDegraded) {
            LOG.warn(
                    "No Redis replica acknowledges writes; holding up to {} KB of them in memory, to resend after a failover",
                    mostRemembered >> 10);
        }
        isDegraded = true;
        if (canResend) {
            return true;
        }
        if (!probe()) {
            return false;
        }
        throw new IOException("Too few Redis replicas acknowledge writes (required: " + required
                + "); repair the replication, or lower min_replicas");
    }

    /** Renews the lease, and gives {@code WAIT} a write on this connection. Returns false if steps have to be sent again. */
    private boolean probe() throws IOException {
        send(PROBE);
        long done = (Long) ((List<?>) link.receive()).get(0);
        if (done < lastStep) {
            rewind(done, lastStep);
        }
        return done >= lastStep;
    }

    /** Whether Redis was at its {@code maxmemory} at the last change. */
    boolean isFull() {
        return isFull;
    }

    private void send(Step step) throws IOException {
        List<byte[]> script = script(Scripts.CHANGE, name, Long.toString(step.number()));
        script.addAll(step.changes());
        link.send(script);
    }

    /** Redis has done everything up to a step. */
    private void confirm(long done) throws IOException {
        Step oldest = underWay.getFirst();
        if (done >= oldest.number()) {
            underWay.removeFirst();
            remembered.add(oldest);
            rememberedBytes += oldest.size();
            forget();
        } else {
            rewind(done, oldest.number() - 1);
        }
    }

    private void forget() {
        while (rememberedBytes > mostRemembered && remembered.getFirst().number() <= replicatedStep) {
            rememberedBytes -= remembered.removeFirst().size();
        }
    }

    /** Redis has only the steps up to one of those that it had confirmed. */
    private void rewind(long done, long confirmed) throws IOException {
        link.reset();
        boolean isRemembered = !remembered.isEmpty() && remembered.getFirst().number() <= done + 1;
        if (done < 0 || !isRemembered) {
            throw new LostException("Redis has lost the data under the prefix " + prefix);
        }
        LOG.warn("Redis has lost the last {} changes; resending them", confirmed - done);
        replicatedStep = Math.min(replicatedStep, done);
        while (!remembered.isEmpty() && remembered.getLast().number() > done) {
            Step again = remembered.removeLast();
            rememberedBytes -= again.size();
            underWay.addFirst(again);
        }
    }

    /** Where a scan goes on. */
    static final class Position {
        private long bucket;
        private long place = -1;
    }

    /**
     * Gives records in order, some at a time.
     *
     * @return false if there are no more
     */
    boolean scan(Position position, Journal.Visitor visitor) throws IOException {
        completed = List.of(name, "0");
        link.connect();
        List<?> found = (List<?>) link.call(script(
                Scripts.SCAN,
                Long.toString(position.bucket),
                Long.toString(position.place),
                Integer.toString(ANSWER_BYTES)));
        for (int i = 0; i < found.size(); i += 3) {
            position.bucket = number(found.get(i));
            position.place = number(found.get(i + 1));
            visitor.visit(position.bucket * Changes.BUCKET + position.place, (byte[]) found.get(i + 2));
        }
        return !found.isEmpty();
    }

    private static long number(Object text) {
        return Long.parseLong(new String((byte[]) text, UTF_8));
    }

    /**
     * Reads the first of some records, as many as make an answer of a moderate size.
     *
     * @return in the same order; null for one that is not there
     */
    List<byte[]> read(List<Long> numbers) throws IOException {
        readingLink.connect();
        List<String> expected = completed;
        List<byte[]> script = script(Scripts.READ, Integer.toString(ANSWER_BYTES), expected.get(0), expected.get(1));
        for (long number : numbers) {
            script.add(Steps.bytes(number / Changes.BUCKET));
            script.add(Steps.bytes(number % Changes.BUCKET));
        }
        List<byte[]> records = new ArrayList<>();
        for (Object record : (List<?>) readingLink.call(script)) {
            records.add((byte[]) record);
        }
        return records;
    }

    /** Gives the keys back if Redis is there. */
    void release() {
        try {
            link.connect();
            link.call(script(Scripts.RELEASE, name));
        } catch (IOException e) {
            LOG.debug("Failed to release the Redis lease; it expires in {} s", Scripts.LEASE_SECONDS, e);
        }
    }

    @Override
    public void close() {
        link.close();
        readingLink.close();
    }
}
