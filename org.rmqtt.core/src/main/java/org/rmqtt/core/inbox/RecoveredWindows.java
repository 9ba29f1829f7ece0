package org.rmqtt.core.inbox;

import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * The numbers of a long queue's older messages that are delivered once, until the session's {@link DuplicateFilter} exists. A list would
 * take 8 bytes for each message. These are windows as in the filter, with its bounds. Used by one thread at a time.
 */
final class RecoveredWindows {
    private final MemoryQuota quota;

    /** The least recently used comes first. */
    private final SequencedMap<Long, SequenceWindow> windows = new LinkedHashMap<>(2, 0.75f, true);

    private int forgotten;

    RecoveredWindows(MemoryQuota quota) {
        this.quota = quota;
    }

    void add(long number) {
        SequenceWindow window = windows.get(DuplicateFilter.key(number));
        if (window == null) {
            if (windows.size() >= DuplicateFilter.MAX_WINDOWS
                    || (windows.size() >= DuplicateFilter.GUARANTEED_WINDOWS && !quota.takeWindow())) {
                windows.pollFirstEntry();
                forgotten++;
            }
            window = new SequenceWindow();
            windows.put(DuplicateFilter.key(number), window);
        }
        window.add(number);
    }

    /** Moves the numbers into the filter of an inbox. */
    void restore(Inbox inbox) {
        while (!windows.isEmpty()) {
            windows.pollFirstEntry()
                    .getValue()
                    .forEach(number -> inbox.duplicates().add(number, inbox.log()));
        }
        for (; forgotten > 0; forgotten--) {
            inbox.loop().countForgottenWindow();
        }
    }
}
