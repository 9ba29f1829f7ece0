package org.rmqtt.expression;

import dev.cel.common.values.CelByteString;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;

/** Limits the work of one evaluation. A unit is one byte of a result, or one visit to an element of a collection. */
final class Budget {
    private static final long LIMIT = 32 << 20;
    private static final int STEP = 16;
    private static final int COMPARED_CHARS_PER_UNIT = 32;

    /** A collection that an expression has built is traversed twice by CEL, and once here. */
    private static final int TRAVERSALS = 3;

    private long spent;

    /** What it costs to pass or compare an element, without those inside it. */
    static long visit(Object element) {
        return 1 + length(element) / COMPARED_CHARS_PER_UNIT;
    }

    private static long length(Object value) {
        if (value instanceof String text) {
            return text.length();
        }
        return value instanceof CelByteString bytes ? bytes.size() : 0;
    }

    /** Charges one step and the size of its result. */
    void step(Object result) {
        spend(STEP + length(result));
        traverse(result);
    }

    private void traverse(Object value) {
        // a message's own collections charge for themselves; the other tests save the slower ones for interfaces
        if (value instanceof PayloadList
                || value instanceof PayloadMap
                || value instanceof Number
                || value instanceof String
                || value instanceof Boolean) {
            return;
        }
        if (value instanceof Collection<?> list) {
            list.forEach(this::traverseElement);
        } else if (value instanceof Map<?, ?> map) {
            map.keySet().forEach(this::traverseElement);
            map.values().forEach(this::traverseElement);
        } else if (value instanceof Optional<?> optional) {
            optional.ifPresent(this::traverseElement);
        }
    }

    private void traverseElement(Object element) {
        spend(TRAVERSALS * visit(element));
        traverse(element);
    }

    void spend(long units) {
        spent += Math.min(units, LIMIT + 1);
        check();
    }

    /** Also called at the end, because {@code ||} and {@code &&} absorb errors. */
    void check() {
        if (spent > LIMIT) {
            throw new IllegalArgumentException("the expression exceeds its cost limit");
        }
    }
}
