package org.rmqtt.simulator.kernel;

import java.lang.ref.WeakReference;
import org.jetbrains.annotations.Nullable;

/** A weak reference that the seed clears, instead of the garbage collector. Most are cleared at once, since a cache hit can hide a loss. */
final class SimWeakReference<T> extends WeakReference<T> {
    private final T value;
    private int remainingHits;

    SimWeakReference(T value, Dice dice) {
        super(value);
        this.value = value;
        this.remainingHits = dice.oneIn(3) ? dice.between(1, 8) : 0;
    }

    @Override
    public @Nullable T get() {
        return remainingHits-- > 0 ? value : null;
    }
}
