package org.rmqtt.core.log;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.Command;
import org.rmqtt.state.CommandCost;
import org.rmqtt.state.CommandReply;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A log of one node: a command is committed when it is submitted. Whoever submits while nobody applies becomes the
 * applier and applies what others submit meanwhile, so there is one applier at a time and nobody waits. A submitter is
 * usually an event loop, so it applies only a budget of work, and leaves the rest to a background thread.
 */
public final class LocalLog implements StateLog {
    /** The most commands that wait; further ones are refused as busy. */
    public static final int MAX_WAITING = 100_000;

    /** The {@link CommandCost} that a thread applies in one go. */
    public static final int BUDGET = 8192;

    private static final Logger LOG = LoggerFactory.getLogger(LocalLog.class);

    private final BrokerState state;
    private final Executor background;
    private final int budget;
    private final Runnable onBusy;
    private final Supplier<Journal> keptIn;
    private final Queue<Entry> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicInteger count = new AtomicInteger();
    private long index;

    private volatile BiConsumer<Command, ReplyHandler> successor;

    private record Entry(Command command, ReplyHandler reply) {}

    /**
     * A log that applies to a state which nothing else may write.
     *
     * @param onBusy called for each command that is refused because too many wait
     * @param keptIn asked right after a command is applied: the journal that must have it before anybody hears of that, or null
     */
    public LocalLog(BrokerState state, Executor background, int budget, Runnable onBusy, Supplier<Journal> keptIn) {
        this.background = background;
        this.budget = budget;
        this.keptIn = keptIn;
        this.state = state;
        this.onBusy = onBusy;
        this.index = state.appliedIndex();
    }

    @Override
    public void submit(Command command, ReplyHandler reply) {
        if (count.get() >= MAX_WAITING && mayBeRefused(command)) {
            onBusy.run();
            reply.onReply(new CommandReply.Refused(CommandReply.Reason.BUSY));
            return;
        }
        waiting.add(new Entry(command, reply));
        if (count.getAndIncrement() == 0) {
            drain();
        }
    }

    /**
     * Ends this log: what was submitted before is applied, what comes later goes to a successor, in order.
     *
     * @param sealed called once when everything before has been applied
     */
    public void seal(BiConsumer<Command, ReplyHandler> newSuccessor, Runnable sealed) {
        execute(() -> {
            successor = newSuccessor;
            sealed.run();
        });
    }

    /** Does something with the state while nothing is applied, after everything that was submitted before. */
    public void execute(Runnable action) {
        waiting.add(new Entry(null, reply -> action.run()));
        if (count.getAndIncrement() == 0) {
            drain();
        }
    }

    /** What a client asked for can be refused; what has happened cannot, and there is no more of it than sessions. */
    static boolean mayBeRefused(Command command) {
        return command instanceof Command.Claim
                || command instanceof Command.Subscribe
                || command instanceof Command.Unsubscribe;
    }

    /** Applies until nothing waits. The count falls only after its entry is applied, so no second applier can start. */
    private void drain() {
        drain(false);
    }

    private void drain(boolean isBackground) {
        long spent = 0;
        do {
            boolean mustApply = isBackground && spent == 0;
            Command next = waiting.element().command();
            spent += next == null ? 1 : CommandCost.of(next, state);
            if (spent > budget && !mustApply) {
                background.execute(() -> drain(true));
                return;
            }
            apply(waiting.remove());
        } while (count.decrementAndGet() != 0);
    }

    /** Whatever goes wrong with one command, its submitter gets an answer and the next command is applied. */
    private void apply(Entry entry) {
        if (entry.command() == null) {
            entry.reply().onReply(CommandReply.Accepted.INSTANCE);
            return;
        }
        if (successor != null) {
            successor.accept(entry.command(), entry.reply());
            return;
        }
        CommandReply reply;
        try {
            reply = state.apply(++index, entry.command());
        } catch (RuntimeException | Error e) {
            LOG.error(
                    "Command {} at index {} failed", entry.command().getClass().getSimpleName(), index, e);
            reply = new CommandReply.Refused(CommandReply.Reason.FAILED);
        }
        Journal journal = keptIn.get();
        if (journal == null) {
            answer(entry, reply);
        } else {
            entry.reply().onApplied();
            CommandReply later = reply;
            journal.whenKept(() -> answer(entry, later));
        }
    }

    private static void answer(Entry entry, CommandReply reply) {
        try {
            entry.reply().onReply(reply);
        } catch (RuntimeException | Error e) {
            LOG.error(
                    "Failed to handle the reply to command {}",
                    entry.command().getClass().getSimpleName(),
                    e);
        }
    }
}
