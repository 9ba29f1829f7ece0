package org.rmqtt.bridge;

import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.bridge.Parcel.Stage;

/**
 * The oldest failed message of a bridge, which an operator can skip. The request only marks it, because the thread of the bridge may be waiting
 * for the server. Thread-safe.
 */
final class BlockingParcel {
    private @Nullable Parcel oldest;
    private boolean isSkipped;

    synchronized void failed(Parcel parcel) {
        parcel.hasFailed = true;
        if (isCandidate(parcel) && !isSkipped && (oldest == null || parcel.position < oldest.position)) {
            oldest = parcel;
        }
    }

    /** Moves on to the next failed message of the window when the oldest one has left. */
    synchronized void update(Supplier<Stream<Parcel>> window) {
        if (oldest != null && !isCandidate(oldest)) {
            oldest =
                    window.get().filter(BlockingParcel::isCandidate).findFirst().orElse(null);
            isSkipped = false;
        }
    }

    /** Returns false if no message has failed, or the previous request is still pending. */
    synchronized boolean requestSkip() {
        boolean isNew = !isSkipped && oldest != null && isCandidate(oldest);
        isSkipped |= isNew;
        return isNew;
    }

    synchronized Optional<Parcel> skipped() {
        return Optional.ofNullable(isSkipped ? oldest : null);
    }

    private static boolean isCandidate(Parcel parcel) {
        return parcel.hasFailed
                && parcel.stage != Stage.STORING
                && parcel.stage != Stage.SETTLED
                && parcel.load.isQueued()
                && !parcel.load.isWithdrawn();
    }
}
