package org.rmqtt.expression;

import dev.cel.common.types.CelType;
import dev.cel.common.types.MapType;
import dev.cel.common.types.SimpleType;
import dev.cel.common.values.CelValue;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import org.jetbrains.annotations.Nullable;

/** A read-only map of a message, which charges for each traversal. It is a {@link CelValue} for the same reason as {@link PayloadList}. */
@SuppressWarnings("Immutable") // the meter changes, but not the value
final class PayloadMap extends CelValue implements Map<String, Object> {
    private final Map<String, ?> entries;
    private final Meter meter;
    private final long traversal;

    PayloadMap(Map<String, ?> entries, Meter meter) {
        this.entries = entries;
        this.meter = meter;
        long units = 0;
        for (Map.Entry<String, ?> entry : entries.entrySet()) {
            units += Budget.visit(entry.getKey()) + Budget.visit(entry.getValue());
        }
        traversal = units;
    }

    private Map<String, Object> traversed() {
        meter.charge(traversal);
        return Collections.unmodifiableMap(entries);
    }

    @Override
    public Object value() {
        return this;
    }

    @Override
    public boolean isZeroValue() {
        return isEmpty();
    }

    @Override
    public CelType celType() {
        return MapType.create(SimpleType.STRING, SimpleType.DYN);
    }

    @Override
    public @Nullable Object get(Object key) {
        return entries.get(key);
    }

    @Override
    public boolean containsKey(Object key) {
        return entries.containsKey(key);
    }

    @Override
    public int size() {
        return entries.size();
    }

    @Override
    public boolean isEmpty() {
        return entries.isEmpty();
    }

    @Override
    public boolean containsValue(Object value) {
        return traversed().containsValue(value);
    }

    @Override
    public Set<String> keySet() {
        return traversed().keySet();
    }

    @Override
    public Collection<Object> values() {
        return traversed().values();
    }

    @Override
    public Set<Map.Entry<String, Object>> entrySet() {
        return traversed().entrySet();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return traversed().equals(other);
    }

    @Override
    public int hashCode() {
        return traversed().hashCode();
    }

    @Override
    public String toString() {
        return traversed().toString();
    }

    @Override
    public Object put(String key, Object value) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void putAll(Map<? extends String, ?> others) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Object remove(Object key) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void clear() {
        throw new UnsupportedOperationException();
    }
}
