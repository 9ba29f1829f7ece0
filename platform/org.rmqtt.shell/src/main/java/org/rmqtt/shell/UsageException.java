package org.rmqtt.shell;

import java.util.function.Supplier;

/** A command was written wrongly; nothing has been done. */
final class UsageException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    UsageException(String message) {
        super(message);
    }

    /** Reads arguments with something that refuses wrong ones. */
    static <T> T reading(Supplier<T> reader) {
        try {
            return reader.get();
        } catch (IllegalArgumentException e) {
            throw new UsageException(e.getMessage());
        }
    }
}
