package org.rmqtt.core.session;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.core.topic.Levels;
import org.rmqtt.state.Subscription;

/**
 * The subscriptions that a client may not have any more, for as long as messages of them may be on their way. A persistent session
 * stores each as the note {@code $rmqtt/as/revoked/filter/{filter}}, which survives a restart and moves with the session. Earlier releases
 * ignore a note with three levels. Confined to the session's loop.
 */
final class Revoked {
    private static final String NOTE_PREFIX = Subscription.NOTE + "revoked/filter/";

    /** Escaping and UTF-8 each triple a character at most, and never the same one. */
    private static final int MAX_NOTED_CHARS = 16_384;

    private final Session session;
    private final Set<String> filters = new HashSet<>();
    private final Set<String> allowed = new HashSet<>();
    private final Set<String> notes = new LinkedHashSet<>();

    /** Those that the routing table still has. */
    private final Set<String> routed = new HashSet<>();

    /** A message up to this time was queued for another identity, so only an allowed subscription lets it pass. */
    private long inheritedMillis = Long.MIN_VALUE;

    /** Counts the additions, so that one during {@link #end} is noticed. */
    private int version;

    private boolean isEnding;

    /** How many withheld entries are still stored, because they are on their way to other members of their groups. */
    private int passing;

    Revoked(Session session) {
        this.session = session;
    }

    /** A subscription is about to be removed. Its note goes to the log first. */
    void add(String filter) {
        version++;
        filters.add(filter);
        routed.add(filter);
        allowed.remove(filter);
        if (session.connection().sessionExpirySeconds() > 0) {
            String note = noteOf(filter);
            notes.add(note);
            SessionNotes.add(session, note, 0, () -> notes.contains(note));
        }
    }

    /** A filter that is too long for a note is replaced by a wider one. */
    private static String noteOf(String filter) {
        String noted = filter.length() <= MAX_NOTED_CHARS
                ? filter
                : filter.substring(0, filter.lastIndexOf('/', MAX_NOTED_CHARS) + 1) + "#";
        return NOTE_PREFIX + Levels.escape(noted);
    }

    static boolean isNote(String text) {
        return text.startsWith(NOTE_PREFIX);
    }

    /** Takes in a note that the shared state has. */
    void restore(String note) {
        version++;
        notes.add(note);
        filters.add(Levels.unescape(note.substring(NOTE_PREFIX.length())));
    }

    void setInheritedMillis(long millis) {
        version++;
        inheritedMillis = millis;
    }

    int noteCount() {
        return notes.size();
    }

    void unsubscribed(String filter) {
        routed.remove(filter);
    }

    /** The client may have what this filter matches. */
    void allow(String filter) {
        filters.remove(filter);
        routed.remove(filter);
        allowed.add(filter);
    }

    /** The client may keep the subscriptions that have not been removed yet. */
    void allowRouted() {
        List.copyOf(routed).forEach(this::allow);
    }

    /** The client has given a subscription up. */
    void forget(String filter) {
        allowed.remove(filter);
    }

    /** Whether no further message can come by these subscriptions, and {@link #end} is not in progress. */
    boolean mayEnd() {
        return routed.isEmpty() && !isEnding && passing == 0;
    }

    /** Defers the end until the returned action has run. */
    Runnable hold() {
        passing++;
        return () -> passing--;
    }

    /** The session has no withheld message left. The notes stay until no restart or failover can bring one back. */
    void end(Runnable ended) {
        int endedVersion = version;
        long epoch = session.epoch();
        isEnding = true;
        session.inbox().whenCommitted(() -> {
            isEnding = false;
            if (version == endedVersion && session.isOnline() && session.epoch() == epoch) {
                // a later revocation may need the same note, so the next connection retries instead
                notes.forEach(note -> SessionNotes.remove(session, note, () -> false));
                notes.clear();
                ended.run();
            }
        });
    }

    boolean withholds(Message message) {
        String topic = message.topic();
        return (message.createdMillis() <= inheritedMillis || matches(filters, topic)) && !matches(allowed, topic);
    }

    private static boolean matches(Set<String> some, String topic) {
        return some.contains(topic) || some.stream().anyMatch(filter -> Topics.matches(filter, topic));
    }
}
