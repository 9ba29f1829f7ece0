package org.rmqtt.core.session;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.core.journal.Kept;
import org.rmqtt.core.journal.LoopJournal;
import org.rmqtt.core.journal.Portion;
import org.rmqtt.core.journal.SessionShelf;

/**
 * The shelf of a session whose node has left its cluster: what the copies had is written anew for this node alone, some at a time, the
 * oldest first.
 */
final class MovingShelf implements SessionShelf {
    private final SessionRecords records;
    private final Turns turns;
    private final LoopJournal loop;
    private final SessionShelf from;
    private final SessionShelf to;
    private final Runnable whenMoved;
    private final Portion portion = new Portion();

    private boolean isMoving;

    /** How many are neither on one shelf nor on the other. */
    private int moving;

    /** So many of these, the oldest, are not wanted any more. */
    private int dropped;

    /**
     * A shelf that begins to move.
     *
     * @param records who keeps the messages from now on
     * @param whenMoved called when there is more to be read
     */
    MovingShelf(SessionRecords records, Turns turns, LoopJournal loop, SessionShelf from, Runnable whenMoved) {
        this.records = records;
        this.turns = turns;
        this.loop = loop;
        this.from = from;
        this.to = records.shelf();
        this.whenMoved = whenMoved;
    }

    /** Moves some, and then the next ones; without a journal that waits for the next call. */
    void move() {
        if (!isMoving && !from.isEmpty() && loop.node().isOn()) {
            isMoving = true;
            turns.begin(this::moveSome);
        }
    }

    private void moveSome() {
        Journal journal = loop.node().current();
        if (journal == null) {
            stop();
            return;
        }
        moving = Math.min(portion.count(), from.size());
        from.read(moving, journal, loop, found -> {
            List<Kept> own = found.stream().map(records::own).toList();
            portion.learn(
                    own.size(),
                    own.stream()
                            .mapToLong(each -> each.message().payload().length)
                            .sum());
            loop.whenKept(() -> moved(own));
        });
    }

    private void moved(List<Kept> own) {
        for (Kept each : own) {
            if (dropped > 0 || !to.put(each, false)) {
                dropped = Math.max(0, dropped - 1);
                each.settle();
            }
        }
        moving = 0;
        dropped = 0;
        stop();
        move();
        whenMoved.run();
    }

    private void stop() {
        isMoving = false;
        turns.end();
    }

    @Override
    public int size() {
        return to.size() + moving - dropped + from.size();
    }

    @Override
    public int readable() {
        return to.size();
    }

    @Override
    public boolean isMoving() {
        return isMoving;
    }

    @Override
    public boolean hasShares() {
        return from.hasShares() || to.hasShares() || moving > 0;
    }

    @Override
    public boolean put(Kept message, boolean isNext) {
        return (isNext || from.isEmpty() && moving == 0) && to.put(message, isNext);
    }

    @Override
    public void read(int count, Journal journal, LoopJournal itsLoop, Consumer<List<? extends Kept>> taker) {
        to.read(count, journal, itsLoop, taker);
    }

    @Override
    public void drop(int count, LoopJournal journal) {
        int first = Math.min(count, to.size());
        int second = Math.min(count - first, moving - dropped);
        to.drop(first, journal);
        dropped += second;
        from.drop(count - first - second, journal);
    }

    @Override
    public void letGo() {
        dropped = moving;
        from.letGo();
        to.letGo();
    }

    @Override
    public void lose() {
        dropped = moving;
        from.lose();
        to.lose();
    }

    @Override
    public void stay(Journal journal, LongConsumer numbers) {
        from.stay(journal, numbers);
        to.stay(journal, numbers);
    }
}
