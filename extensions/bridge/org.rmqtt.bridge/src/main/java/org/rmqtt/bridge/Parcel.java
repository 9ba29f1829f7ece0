package org.rmqtt.bridge;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.retry.FailurePolicy;
import org.rmqtt.expression.Variables;

/** One message on its way out by one route. What has become of it may be told on any thread; the first word counts. */
public final class Parcel {
    enum Stage {
        UNSENT,
        IN_FLIGHT,
        /** With the {@link Suspects} of its entry. */
        HELD,
        /** Being stored as a dead letter. */
        STORING,
        SETTLED
    }

    /** A message of the feed, with the fields of the same names. */
    record Source(int place, long position, Message message, long queuedMillis) {}

    final Load load;

    /** Grows with each message of the feed, from 1. */
    final long position;

    /** When the message was published, or when it was retried as a dead letter. */
    final long queuedMillis;

    /** The place of the message in its batch. */
    final int place;

    /** The message as it was published. */
    final Message published;

    /** Why it must not be sent: its expressions have failed, or it was skipped. Otherwise null. */
    String failure;

    private Message message;
    private Map<String, Object> results = Map.of();
    private final int index;
    private final Route route;

    /** Changed under the lock of the load. */
    volatile Stage stage = Stage.UNSENT;

    /** Why the server has rejected it last; null if it has not. */
    volatile String rejection;

    /** Whether its last failure was one that outages cause too, such as status 502 or a closed connection. */
    volatile boolean isAmbiguous;

    /** The ambiguous error that has last made it a suspect; empty if none has. */
    String ambiguousError = "";

    FailurePolicy.Attempts attempts = new FailurePolicy.Attempts();

    /** Whether it was rejected, or was in flight when the link failed. */
    boolean hasFailed;

    /** How often a pipelined link has failed while it was in flight. */
    int linkFailures;

    /** Whether it must be the only message of its batch. */
    boolean isAlone;

    /** Whether it is only tried, and not written. */
    boolean isTrial;

    boolean wasSent;
    private volatile Object note;

    /** Guarded by the lock of the load; null if there is none. */
    Runnable onDequeued;

    Parcel(Load load, Source source, int index, Route route) {
        this.load = load;
        this.place = source.place;
        this.position = source.position;
        this.queuedMillis = source.queuedMillis;
        this.message = source.message;
        this.published = source.message;
        this.index = index;
        this.route = route;
    }

    /** Evaluates the entry's expressions; returns false if the message is filtered out. */
    boolean map(Variables variables) {
        try {
            results = route.mapping().evaluate(variables);
            if (results == null) {
                return false;
            }
            message = route.mapping().reshape(published, results);
        } catch (IllegalArgumentException e) {
            failure = e.getMessage();
        }
        return true;
    }

    /** The results of the entry's expressions by key. A result may be null. */
    public Map<String, Object> results() {
        return results;
    }

    /**
     * The results for each item of {@code local.for_each}, or else just {@link #results}. Never empty. Each call evaluates the items again.
     *
     * @throws IllegalArgumentException if an item does not fit the expressions
     */
    public List<Map<String, Object>> rows() {
        return route.mapping().rows(published, results);
    }

    /** The message as one JSON object. */
    public byte[] envelope() {
        return Envelope.of(this);
    }

    /** The message, with the payload of the entry's expression if it has one. */
    public Message message() {
        return message;
    }

    /** The place of its route among those of the bridge. */
    public int route() {
        return index;
    }

    /** The topic without the levels that are skipped. */
    public String topic() {
        return skip(route.skipLevels());
    }

    private String skip(int levels) {
        int from = 0;
        for (int i = 0; i < levels; i++) {
            from = message.topic().indexOf('/', from) + 1;
            if (from == 0) {
                return "";
            }
        }
        return message.topic().substring(from);
    }

    /** The payload, in its envelope if it has one. */
    public byte[] payload() {
        return route.isJson() ? Envelope.of(this) : message.payload();
    }

    /** The content type of that, or null. */
    public String contentType() {
        return route.isJson() ? "application/json" : message.properties().contentType();
    }

    /** Differs for each message, bridge and entry, and stays the same when any node sends it again. */
    public String id() {
        return Long.toHexString(message.createdMillis()) + "-" + Long.toHexString(message.number()) + "-" + index + "-"
                + load.trail().bridgeHash();
    }

    /** The bridges that it has come through, with this one; the value of {@link Trail#NAME}. */
    public String trail() {
        return load.trail().extend(message);
    }

    /** The value of a placeholder. */
    public String value(String placeholder) {
        return switch (placeholder) {
            case "local.topic" -> topic();
            case "clientid" -> Objects.requireNonNullElse(message.origin().clientId(), "");
            case "username" -> Objects.requireNonNullElse(message.origin().username(), "undefined");
            case "node" -> Long.toString(message.origin().nodeId());
            default ->
                skip(Integer.parseInt(placeholder.substring("level.".length())) - 1)
                        .split("/", 2)[0];
        };
    }

    /** What the link has noted at an earlier try, or null. */
    public Object note() {
        return note;
    }

    /** Notes something for the next try. */
    public void note(Object newNote) {
        note = newNote;
    }

    /**
     * Sets an action for when its message has been acknowledged to the feed, which waits for the message's other parcels. Call it before the
     * parcel is settled. The action runs on any thread, and not at all if the message is withdrawn.
     */
    public void whenDequeued(Runnable action) {
        synchronized (load) {
            onDequeued = action;
        }
    }

    /** The other side has it. */
    public void delivered() {
        load.outlet().delivered(this);
    }

    /** The link does not send it by this route. */
    public void filtered() {
        load.outlet().settle(this, Meters.Count.FILTERED);
    }

    /** It has been at the other side already. */
    public void looped() {
        load.outlet().settle(this, Meters.Count.LOOPED);
    }

    /**
     * The server has rejected it, and the connection is still usable. It is sent again later. It becomes a dead letter only if the server goes on
     * rejecting it while it accepts other messages.
     */
    public void refused(String why) {
        load.outlet().rejected(this, why, false);
    }

    /** Whether the bridge is done with the message, and will not send it again. */
    public boolean isSettled() {
        return stage == Stage.SETTLED;
    }
}
