package org.rmqtt.api.overload;

import java.util.Objects;
import org.jetbrains.annotations.Nullable;

/** An element of a circular, doubly linked list, which it leaves in constant time. A link without a value is a list's head. */
final class Link<V> {
    private final @Nullable V value;
    private Link<V> previous = this;
    private Link<V> next = this;

    Link(@Nullable V value) {
        this.value = value;
    }

    static <V> Link<V> list() {
        return new Link<>(null);
    }

    /** For a head, whether its list has elements. For an element, whether it is in a list. */
    boolean isLinked() {
        return next != this;
    }

    V first() {
        return Objects.requireNonNull(next.value);
    }

    V last() {
        return Objects.requireNonNull(previous.value);
    }

    void moveToEndOf(Link<V> list) {
        unlink();
        previous = list.previous;
        next = list;
        previous.next = this;
        list.previous = this;
    }

    void unlink() {
        previous.next = next;
        next.previous = previous;
        previous = this;
        next = this;
    }
}
