package org.rmqtt.core.recovery;

import java.io.IOException;

/** A journal has opened, but lacks records that the running broker depends on. A retry cannot change that. */
final class JournalMismatchException extends IOException {
    private static final long serialVersionUID = 1;

    JournalMismatchException(String message) {
        super(message);
    }
}
