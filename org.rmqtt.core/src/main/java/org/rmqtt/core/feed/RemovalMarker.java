package org.rmqtt.core.feed;

import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.Subscription;

/**
 * Records when the owner of a feed was removed from the configuration, as a subscription of its queue that matches no message. Messages that
 * were published until then are inherited. Earlier releases unsubscribe from it like from any outdated filter.
 */
final class RemovalMarker {
    private static final String PREFIX = Subscription.NOTE + "feed/removed/";
    private static final Pattern FORM = Pattern.compile(Pattern.quote(PREFIX) + "\\d{1,18}");

    private RemovalMarker() {}

    static String at(long millis) {
        return PREFIX + Math.max(0, millis);
    }

    static boolean is(String filter) {
        return filter.startsWith(PREFIX) && FORM.matcher(filter).matches();
    }

    /** Those of a queue. A command that was repeated leaves more than one. */
    static List<String> of(ClientRecord client) {
        return client.subscriptions().stream()
                .map(Subscription::text)
                .filter(RemovalMarker::is)
                .toList();
    }

    /** The time of the latest removal; {@link Long#MIN_VALUE} without a marker. */
    static long millis(Collection<String> markers) {
        return markers.stream()
                .mapToLong(marker -> Long.parseLong(marker.substring(PREFIX.length())))
                .max()
                .orElse(Long.MIN_VALUE);
    }
}
