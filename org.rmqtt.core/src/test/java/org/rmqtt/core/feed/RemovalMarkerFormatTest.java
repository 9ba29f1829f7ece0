package org.rmqtt.core.feed;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.rmqtt.core.session.LinkInterest;
import org.rmqtt.test.support.format.FormatSample;
import org.rmqtt.test.support.format.Sample;

class RemovalMarkerFormatTest {
    @FormatSample(file = "bridge-queues/removal-marker.txt", writers = RemovalMarker.class)
    void marker(Sample sample) {
        String marker = RemovalMarker.at(1_700_000_000_123L);
        sample.add("subscription", marker);
        sample.add("subscription", LinkInterest.REMOVED_GRANT);
        assertThat(RemovalMarker.is(marker)).isTrue();
        assertThat(RemovalMarker.millis(List.of(marker, RemovalMarker.at(5)))).isEqualTo(1_700_000_000_123L);
    }
}
