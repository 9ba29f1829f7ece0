package org.rmqtt.core.feed;

import java.util.function.Consumer;
import org.rmqtt.core.plugin.Guarded;

/**
 * A plug-in's reader of a feed or work queue. After an error, the feed's connection closes and the unacknowledged messages come again.
 *
 * @param <T> a batch of messages
 */
public record GuardedReader<T>(Guarded<Consumer<T>> plugin) implements Consumer<T> {
    /** The reader has failed, and that has been logged. */
    static final class ReaderFailedException extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    @Override
    public void accept(T batch) {
        if (!plugin.run(reader -> reader.accept(batch))) {
            throw new ReaderFailedException();
        }
    }
}
