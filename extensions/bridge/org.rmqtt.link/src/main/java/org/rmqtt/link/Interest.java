package org.rmqtt.link;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.link.FilterSet;
import org.rmqtt.api.mqtt.Topics;

/** What this side wants from one link. Confined to the thread that updates the {@link LocalFilters}, except for {@link #filters}. */
final class Interest {

    private final String owner;
    private final List<String> topics;
    private final Runnable onChange;

    /** The local filters that overlap the topics; null while there are too many, and before the first update. */
    private @Nullable Set<String> overlapping;

    private int count;
    private boolean hasChanged;
    private volatile @Nullable FilterSet filters;

    /** The log index that the filters reflect, and the one that has been asked for. */
    private long index;

    private long demanded = NewFilters.NONE;

    Interest(String owner, List<String> topics, Runnable onChange) {
        this.owner = owner;
        this.topics = topics;
        this.onChange = onChange;
    }

    /** The filters for the topic names that match both one of some filters and one of some topics. */
    static Set<String> intersect(Collection<String> filters, List<String> topics) {
        Set<String> common = new HashSet<>();
        for (String filter : filters) {
            if (topics.stream().anyMatch(topic -> Topics.covers(topic, filter))) {
                common.add(filter);
            } else {
                topics.forEach(topic -> Topics.common(filter, topic).ifPresent(common::add));
            }
        }
        return common;
    }

    /** Null while the subscriptions are not known. It is another object after each change. */
    @Nullable
    FilterSet filters() {
        return filters;
    }

    String owner() {
        return owner;
    }

    long index() {
        return index;
    }

    /** Has the listener called as soon as the filters reflect a log index, also if they do not change. */
    void demand(long wantedIndex) {
        demanded = wantedIndex;
    }

    void changed(String filter, boolean isAdded) {
        if (filters != null && overlaps(filter)) {
            count += isAdded ? 1 : -1;
            if (overlapping != null) {
                hasChanged |= isAdded ? overlapping.add(filter) : overlapping.remove(filter);
            }
        }
    }

    private boolean overlaps(String filter) {
        for (String topic : topics) {
            if (Topics.common(filter, topic).isPresent()) {
                return true;
            }
        }
        return false;
    }

    void update(Set<String> all, int maxFilters, long appliedIndex) {
        index = appliedIndex;
        if (overlapping == null && count <= maxFilters) {
            overlapping = all.stream().filter(this::overlaps).collect(Collectors.toCollection(HashSet::new));
            count = overlapping.size();
            hasChanged = true;
        }
        if (overlapping != null && count > maxFilters) {
            overlapping = null;
            hasChanged = true;
        }
        if (hasChanged) {
            filters = new FilterSet(overlapping == null ? topics : intersect(overlapping, topics));
        }
        boolean isDemanded = demanded != NewFilters.NONE && index >= demanded;
        if (hasChanged || isDemanded) {
            hasChanged = false;
            demanded = isDemanded ? NewFilters.NONE : demanded;
            onChange.run();
        }
    }
}
