package org.rmqtt.core.client;

import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.rmqtt.core.session.ClusterSide;
import org.rmqtt.core.session.Session;
import org.rmqtt.core.session.SessionFetcher;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.Command;
import org.rmqtt.state.CommandCost;
import org.rmqtt.state.CommandReply;

/** The filters of one Subscribe or Unsubscribe command. Replies come in a later task of the session's loop. */
sealed interface SubscriptionChange {
    long cost();

    /** Whether the client's record is already as the command would leave it. */
    boolean isRedundant(Session session, ClientRecord record);

    /** Whether the record is known on all nodes for which the reply would wait. */
    default boolean isReplicated(Session session, ClientRecord record) {
        return true;
    }

    /** See {@link Subscribing#submitSubscribe}. */
    void propose(Session session, Runnable applied, Consumer<CommandReply> then);

    /** Replies to a redundant change as the log would. */
    void skip(Session session, int total, Consumer<CommandReply> then);

    /** With {@code everywhere}, the reply waits until all nodes know the subscriptions. */
    record Add(List<Command.Filter> filters, boolean everywhere) implements SubscriptionChange {
        @Override
        public long cost() {
            return CommandCost.ofSubscribe(filters);
        }

        @Override
        public boolean isRedundant(Session session, ClientRecord record) {
            for (Command.Filter each : filters) {
                if (!each.options().equals(record.options(each.filter().text()))) {
                    return false;
                }
            }
            return true;
        }

        @Override
        public boolean isReplicated(Session session, ClientRecord record) {
            return !everywhere || session.context().services().cluster().isAppliedEverywhere(record.routesIndex());
        }

        @Override
        public void propose(Session session, Runnable applied, Consumer<CommandReply> then) {
            Subscribing.submitSubscribe(session, filters, everywhere, applied, then);
        }

        @Override
        public void skip(Session session, int total, Consumer<CommandReply> then) {
            ClusterSide cluster = session.context().services().cluster();
            CommandReply reply = new CommandReply.Subscribed(
                    Collections.nCopies(filters.size(), CommandReply.Grant.REPLACED), cluster.appliedIndex(), total);
            SessionFetcher broadcast = cluster.fetcher();
            if (broadcast == null) {
                session.loop().execute(() -> then.accept(reply));
            } else {
                broadcast.whenAnnounced(session.loop(), () -> then.accept(reply));
            }
        }
    }

    /** Filters by their texts. */
    record Remove(List<String> filters) implements SubscriptionChange {
        @Override
        public long cost() {
            return CommandCost.ofUnsubscribe(filters);
        }

        @Override
        public boolean isRedundant(Session session, ClientRecord record) {
            return filters.stream().allMatch(filter -> record.options(filter) == null);
        }

        @Override
        public void propose(Session session, Runnable applied, Consumer<CommandReply> then) {
            Subscribing.submitUnsubscribe(session, filters, applied, then);
        }

        @Override
        public void skip(Session session, int total, Consumer<CommandReply> then) {
            session.residence().markUnsubscribed();
            CommandReply reply = new CommandReply.Unsubscribed(Collections.nCopies(filters.size(), false), total);
            session.loop().execute(() -> then.accept(reply));
        }
    }
}
