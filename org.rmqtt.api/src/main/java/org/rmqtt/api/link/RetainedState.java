package org.rmqtt.api.link;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.osgi.annotation.versioning.ProviderType;
import org.rmqtt.api.mqtt.Message;

/**
 * The retained messages of this node, as links compare them. Topics and client ids are mounted, and times are those of {@link #nowMillis}.
 * Thread-safe. A method that blocks throws an {@link IllegalStateException} if the storage or the queue does not respond.
 */
@ProviderType
public interface RetainedState {
    /** A write time that is further ahead is from before a step of the clock. It loses against every other write. */
    long MAX_AHEAD_MILLIS = 60_000;

    /** In place of a filter, for all topics, including those that begin with a dollar sign. */
    String ALL = "";

    /**
     * The last write of a topic.
     *
     * @param link the client id of the link over which it has come; empty for an original
     * @param number the {@linkplain Message#number number} of the message; 0 for a deletion
     * @param hash of the payload and the properties, except for the expiry and the Response Topic; 0 if it is not known
     * @param seenWrite the {@linkplain WriteStamp#write id} of the last write of this topic that was applied from a link: that of a copy
     *     itself, or of the copy that an original has replaced, directly or not; 0 if there is none
     */
    record Entry(
            String topic, String link, boolean isDeletion, long writtenMillis, long number, long hash, long seenWrite) {
        /** A write that follows none from a link. */
        public Entry(String topic, String link, boolean isDeletion, long writtenMillis, long number, long hash) {
            this(topic, link, isDeletion, writtenMillis, number, hash, 0);
        }
    }

    /**
     * A change that no link has been sent as a message.
     *
     * @param link the link that has caused it; empty if none has
     */
    record Change(String topic, String link) {}

    /** The outgoing queue of one link on this node. */
    @ProviderType
    interface Queue extends AutoCloseable {
        /**
         * The queue at one moment.
         *
         * @param queued the messages that are not sent yet
         * @param room how many messages can be added without pushing one out
         * @param dropped changes when messages are lost
         * @param readable the topics that the access rules let the link receive
         */
        record View(int queued, int room, long dropped, Predicate<String> readable) {}

        /** Blocks. The view includes the messages that this thread has added. */
        View view();

        /** The filters that the queue subscribes to. Blocks. */
        List<String> filters();

        /** Appends a message, which no subscriber or interceptor sees. */
        void add(Message message);

        /** New subscriptions get their retained messages again. */
        @Override
        void close();
    }

    /** The time of the cluster. */
    long nowMillis();

    /** What to add to a time of the machine's clock, to get that of the cluster. Messages already have the latter. */
    long clockCorrectionMillis();

    /** Whether retained messages are switched on, and this node has all of them. */
    boolean isAvailable();

    /** From now on, the deletions of these topics are persisted for 30 days. */
    void rememberDeletions(FilterSet topics);

    /** The message or deletion of a topic. */
    Optional<Entry> get(String topic);

    /** Visits the messages that a filter matches, on the calling thread, without reading them. */
    void list(String filter, Consumer<Entry> visitor);

    /** The same for those that a test accepts, with their hashes. Blocks while it reads messages whose hash is not known. */
    void listHashed(String filter, Predicate<Entry> wanted, Consumer<Entry> visitor);

    /** Visits the remembered deletions that a filter matches. */
    void listDeletions(String filter, Consumer<Entry> visitor);

    /** Gives a sink the messages of some topics in order, until it returns false. Blocks while it reads. */
    void read(List<String> topics, Predicate<Message> sink);

    /** Removes what links have brought, on all nodes, unless it has been replaced. It is no write, and nobody is told. Blocks. */
    void discard(List<Entry> copies);

    /** Makes a copy an original, unless it has been replaced. Blocks while it reads. */
    void adopt(Entry copy);

    /** How many {@link Change}s there have been. */
    long changeCount();

    /** Whether a test accepts one of the changes after a count. Also true if they are too many to be remembered. */
    boolean hasChanged(long sinceCount, Predicate<Change> concerns);

    /**
     * Opens the queue of a link. Until it is closed, a new subscription of that queue gets no retained messages.
     *
     * @param name the client id of the link's session, or the name of its feed
     * @param onNewFilter gets the filter of such a subscription once it is in effect, on a loop
     */
    Queue open(String name, Consumer<String> onNewFilter);
}
