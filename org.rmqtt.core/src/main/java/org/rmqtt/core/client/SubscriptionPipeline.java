package org.rmqtt.core.client;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.throttle.ThrottleReason;
import org.rmqtt.core.log.ProposalWindow;
import org.rmqtt.core.session.LoopContext;
import org.rmqtt.core.session.Session;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.CommandReply;

/**
 * Proposes the subscription changes of one connection in order, a bounded number at a time. While one has to wait, the client is
 * held, so a DISCONNECT does not overtake it. A change without effect gets no log entry. Confined to the session's loop.
 */
final class SubscriptionPipeline {
    private static final int MAX_PENDING = 128;
    private static final int MAX_PENDING_COST = 4096;

    /**
     * Only with no command in flight is a change certain to be redundant. After this many that seemed so, the next one waits for that.
     */
    private static final int MAX_REPEATS = 8;

    private static final CommandReply CANCELLED = new CommandReply.Refused(CommandReply.Reason.NOT_APPLICABLE);

    private final ClientConnection client;

    /** Null while no request waits. */
    private @Nullable Queue<Request> waiting;

    /** Set while the first of those waits for its turn. */
    private ProposalWindow.@Nullable Permit awaited;

    private int pending;
    private int pendingCost;
    private int repeats;

    /** A PUBLISH has been held for the pending changes. After a timeout, no other one is. */
    private boolean hasPublishWaited;

    /** The last command that this connection has seen succeed. A later one of the session may still take effect. */
    private long confirmedNumber;

    private record Request(SubscriptionChange change, int cost, Consumer<CommandReply> then) {}

    SubscriptionPipeline(ClientConnection client) {
        this.client = client;
    }

    /** {@code then} gets the reply in a later task; a refusal if the connection ends before the change is proposed. */
    void submit(SubscriptionChange change, Consumer<CommandReply> then) {
        Request request = new Request(change, (int) change.cost(), then);
        if (!client.isOpen()) {
            cancel(request);
        } else if (waiting != null) {
            waiting.add(request);
        } else if (!start(request)) {
            waiting = new ArrayDeque<>(List.of(request));
            client.hold(Hold.COMMANDS);
            if (pending > MAX_REPEATS || pendingCost >= MAX_PENDING_COST) {
                client.context().services().throttled().report(client.client(), ThrottleReason.LOG_COMMANDS);
            }
        }
    }

    /** A PUBLISH is next: holds the client until its pending changes have taken effect, or have timed out. */
    void beforePublish() {
        if (pending > 0 && !hasPublishWaited && !client.connection().info().isInner()) {
            hasPublishWaited = true;
            client.hold(Hold.SUBACK);
        }
    }

    /** Returns false if the request has to wait, for a reply or for its turn. */
    private boolean start(Request request) {
        if (pending >= MAX_PENDING || pendingCost >= MAX_PENDING_COST) {
            return false;
        }
        Session session = client.session();
        ClientRecord record = currentRecord();
        if (record != null && request.change().isRedundant(session, record)) {
            if (session.commandNumber() == confirmedNumber && request.change().isReplicated(session, record)) {
                request.change().skip(session, record.subscriptions().size(), track(request, confirmedNumber));
                return true;
            }
            if (pending > 0 && ++repeats > MAX_REPEATS) {
                return false;
            }
        }
        ProposalWindow.Permit permit = client.proposals().permit(request.cost());
        if (!permit.acquire(client.client(), () -> session.loop().execute(this::onTurn))) {
            awaited = permit;
            return false;
        }
        propose(request, permit);
        return true;
    }

    /** Null unless the record is this connection's, and durable. CONNACK has waited for the journal, unless that is unwritable. */
    private @Nullable ClientRecord currentRecord() {
        LoopContext context = client.context();
        ClientRecord record = context.delivery().routing().client(client.name());
        return record != null
                        && record.epoch() == client.session().epoch()
                        && context.services().log().isOpen()
                        && !context.delivery().persistence().isUnwritable()
                ? record
                : null;
    }

    private void propose(Request request, ProposalWindow.Permit permit) {
        Session session = client.session();
        request.change().propose(session, permit::release, track(request, session.commandNumber() + 1));
    }

    private Consumer<CommandReply> track(Request request, long number) {
        pending++;
        pendingCost += request.cost();
        return reply -> {
            pending--;
            pendingCost -= request.cost();
            repeats = pending == 0 ? 0 : repeats;
            if (!(reply instanceof CommandReply.Refused)) {
                confirmedNumber = Math.max(confirmedNumber, number);
            }
            request.then().accept(reply);
            if (pending == 0) {
                hasPublishWaited = false;
                client.release(Hold.SUBACK);
            }
            resume();
        };
    }

    private void onTurn() {
        ProposalWindow.Permit permit = awaited;
        if (permit != null && waiting != null) {
            awaited = null;
            propose(waiting.remove(), permit);
            resume();
        }
    }

    private void resume() {
        Queue<Request> requests = waiting;
        if (requests == null || awaited != null) {
            return;
        }
        while (!requests.isEmpty()) {
            if (!start(requests.element())) {
                return;
            }
            requests.remove();
        }
        waiting = null;
        client.release(Hold.COMMANDS);
    }

    /** Cancels the changes that have not been proposed. None of them has been acknowledged. */
    void close() {
        if (awaited != null) {
            awaited.release();
            awaited = null;
        }
        if (waiting != null) {
            waiting.forEach(this::cancel);
            waiting = null;
        }
    }

    private void cancel(Request request) {
        client.context().loop().execute(() -> request.then().accept(CANCELLED));
    }
}
