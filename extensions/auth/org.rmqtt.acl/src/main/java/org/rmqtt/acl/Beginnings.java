package org.rmqtt.acl;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds things by what their topics begin with. Two topics or filters can only meet if the fixed beginning of one is that of the other
 * too, so a request is held against few rules of many. Not changed once it is read.
 */
final class Beginnings<T> {
    private final NavigableMap<String, List<T>> things = new TreeMap<>();

    /** The first characters of all beginnings. */
    private final BitSet initials = new BitSet();

    /** Those with an empty beginning, in the order in which they were added. */
    private final List<T> unprefixed = things.computeIfAbsent("", any -> new ArrayList<>());

    void add(String beginning, T thing) {
        if (!beginning.isEmpty()) {
            initials.set(beginning.charAt(0));
        }
        things.computeIfAbsent(beginning, any -> new ArrayList<>()).add(thing);
    }

    List<T> unprefixed() {
        return unprefixed;
    }

    /** Whether the first character of a name or filter shows that it can meet only the {@link #unprefixed} ones. */
    boolean meetsNoPrefix(String topic) {
        char first = topic.isEmpty() ? '#' : topic.charAt(0);
        return first != '#' && first != '+' && !initials.get(first);
    }

    /** What every topic name that a name or filter matches begins with; {@code a/#} matches {@code a}. */
    static String of(String topic) {
        for (int i = 0; i < topic.length(); i++) {
            if (topic.charAt(i) == '+' || topic.charAt(i) == '#') {
                return topic.substring(0, Math.max(0, i - 1));
            }
        }
        return topic;
    }

    /**
     * Adds those that a request may meet.
     *
     * @param goesOn whether the request is a filter, whose topics may be longer than its beginning
     */
    void collect(String beginning, boolean goesOn, Set<T> found) {
        if (goesOn) {
            for (Map.Entry<String, List<T>> longer = things.higherEntry(beginning);
                    longer != null && longer.getKey().startsWith(beginning);
                    longer = things.higherEntry(longer.getKey())) {
                found.addAll(longer.getValue());
            }
        }
        Map.Entry<String, List<T>> next = things.floorEntry(beginning);
        while (next != null) {
            String key = next.getKey();
            if (beginning.startsWith(key)) {
                found.addAll(next.getValue());
                next = things.lowerEntry(key);
            } else {
                next = things.floorEntry(common(beginning, key));
            }
        }
    }

    private static String common(String one, String other) {
        int length = 0;
        while (length < one.length() && length < other.length() && one.charAt(length) == other.charAt(length)) {
            length++;
        }
        return one.substring(0, length);
    }
}
