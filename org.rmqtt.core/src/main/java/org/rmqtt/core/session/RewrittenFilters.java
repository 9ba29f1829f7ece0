package org.rmqtt.core.session;

import static org.rmqtt.state.Subscription.NOTE;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.SubscriptionOptions;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.core.log.ReplyHandler;
import org.rmqtt.core.topic.Levels;
import org.rmqtt.state.Command;

/**
 * The filters of a session that an interceptor has rewritten, so that its client gets the topics that it has asked for. Each is
 * remembered as a further subscription, {@code $rmqtt/as/{filter}/{asked}}, which is stored and moves with the session; so its form
 * stays. Confined to the session's loop.
 */
public final class RewrittenFilters {

    /** The note of two filters must fit into a topic. */
    private static final int MOST_CHARS = 16_384;

    private final Session session;
    private final Map<String, Pair> byFilter = new HashMap<>(2);
    private final Map<String, Pair> byAsked = new HashMap<>(2);

    /** Those that are not found by a topic name. */
    private final Set<Pair> patterns = new LinkedHashSet<>(2);

    private record Pair(TopicFilter filter, TopicFilter asked) {
        /** Null unless the levels that the one matches can be put into the other. */
        static Pair of(String filter, String asked) {
            TopicFilter one = TopicFilter.parse(filter).orElse(null);
            TopicFilter other = TopicFilter.parse(asked).orElse(null);
            return one == null
                            || other == null
                            || one.filter().equals(other.filter())
                            || filter.length() + asked.length() > MOST_CHARS
                            || !wildcards(filter).equals(wildcards(asked))
                    ? null
                    : new Pair(one, other);
        }

        private static String wildcards(String filter) {
            return filter.replaceAll("[^+#]", "");
        }

        String note() {
            return NOTE + Levels.escape(filter.text()) + "/" + Levels.escape(asked.text());
        }

        String restore(String topic) {
            String[] pattern = filter.filter().split("/", -1);
            String[] levels = topic.split("/", pattern.length);
            StringJoiner restored = new StringJoiner("/");
            int next = 0;
            for (String level : asked.filter().split("/", -1)) {
                if (!Topics.hasWildcard(level)) {
                    restored.add(level);
                    continue;
                }
                while (!pattern[next].equals(level)) {
                    next++;
                }
                if (next < levels.length) {
                    restored.add(levels[next++]);
                }
            }
            return restored.length() == 0 || restored.length() > MOST_CHARS ? topic : restored.toString();
        }
    }

    RewrittenFilters(Session session) {
        this.session = session;
    }

    /** Whether a subscription is only the note of another one. */
    public static boolean isNote(String filter) {
        return filter.startsWith(NOTE);
    }

    /** The rewritten filter that a note is about; empty for a note of another kind. */
    static Optional<String> filterOfNote(String note) {
        String[] parts = note.substring(NOTE.length()).split("/", -1);
        return parts.length == 2 ? Optional.of(Levels.unescape(parts[0])) : Optional.empty();
    }

    /** Takes in a note that the shared state has. */
    public void read(String note) {
        String[] parts = note.substring(NOTE.length()).split("/");
        Pair pair = parts.length == 2 ? Pair.of(Levels.unescape(parts[0]), Levels.unescape(parts[1])) : null;
        if (pair != null) {
            put(pair);
        }
    }

    /** The client is about to subscribe to a filter, and has asked for another one or the same. */
    public void add(String filter, String asked) {
        Pair pair = Pair.of(filter, asked);
        if (Objects.equals(pair, byFilter.get(filter))) {
            return;
        }
        remove(filter);
        if (pair != null) {
            put(pair);
            session.setSubscriptions(session.subscriptions() + 1);
            Command.Filter note = new Command.Filter(
                    TopicFilter.parse(pair.note()).orElseThrow(), SubscriptionOptions.of(QoS.AT_MOST_ONCE));
            submit(new Command.Subscribe(
                    services().node(),
                    session.clientId(),
                    session.epoch(),
                    session.nextCommandNumber(),
                    List.of(note),
                    false));
        }
    }

    private void put(Pair pair) {
        byFilter.put(pair.filter.text(), pair);
        byAsked.put(pair.asked.text(), pair);
        if (pair.filter.kind() != TopicFilter.Kind.PLAIN || Topics.hasWildcard(pair.filter.text())) {
            patterns.add(pair);
        }
    }

    void remove(String filter) {
        Pair pair = byFilter.remove(filter);
        if (pair != null) {
            byAsked.remove(pair.asked.text(), pair);
            patterns.remove(pair);
            session.setSubscriptions(session.subscriptions() - 1);
            submit(new Command.Unsubscribe(
                    services().node(),
                    session.clientId(),
                    session.epoch(),
                    session.nextCommandNumber(),
                    List.of(pair.note())));
        }
    }

    private SessionServices services() {
        return session.context().services();
    }

    private void submit(Command command) {
        services().log().submit(command, ReplyHandler.NONE);
    }

    /** What has become of a filter that the client has asked for, whatever the rules are now; null if that is not known. */
    public String filterOf(String asked) {
        Pair pair = byAsked.get(asked);
        return pair == null ? null : pair.filter.text();
    }

    int size() {
        return byFilter.size();
    }

    /** A message as the client is to see it. */
    Message shown(Message message) {
        Pair exact = byFilter.get(message.topic());
        if (exact != null) {
            return message.withTopic(exact.asked.filter());
        }
        for (Pair pair : patterns) {
            if (Topics.matches(pair.filter.filter(), message.topic())) {
                return message.withTopic(pair.restore(message.topic()));
            }
        }
        return message;
    }
}
