package org.rmqtt.link.retained;

import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.link.FilterSet;
import org.rmqtt.api.mqtt.Topics;

/**
 * This side of a link. Its topics are mounted, while frames and digests have those of the dialing side.
 *
 * @param link the client id that the link's incoming messages have as their origin
 * @param toWire maps a topic or filter of this side; null if it has no counterpart
 * @param fromWire the inverse
 */
public record Side(
        String link,
        FilterSet in,
        FilterSet out,
        Function<String, @Nullable String> toWire,
        Function<String, @Nullable String> fromWire) {

    /** The filters for the topics that cross in both directions. Only their deletions are compared. */
    List<String> twoWay() {
        return in.filters().stream()
                .flatMap(each -> out.filters().stream().flatMap(other -> Topics.common(each, other).stream()))
                .distinct()
                .toList();
    }

    List<String> allToWire(Collection<String> filters) {
        return filters.stream().map(toWire).filter(Objects::nonNull).toList();
    }

    FilterSet allFromWire(List<String> filters) {
        return new FilterSet(filters.stream()
                .filter(Topics::isValidFilter)
                .map(fromWire)
                .filter(Objects::nonNull)
                .toList());
    }
}
