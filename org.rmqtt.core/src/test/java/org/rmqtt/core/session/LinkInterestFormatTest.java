package org.rmqtt.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.rmqtt.test.support.format.FormatSample;
import org.rmqtt.test.support.format.Sample;

class LinkInterestFormatTest {
    @FormatSample(file = "bridge-queues/link-notes.txt", writers = LinkInterest.class)
    void notes(Sample sample) {
        Map<String, Integer> moved = LinkInterest.move(Map.of("a/+/50%/#", 2), "", "plants/7/", 0);
        Map<String, Integer> narrowed = LinkInterest.restrict(moved, List.of("plants/7/a/x/#"));
        narrowed.keySet().forEach(text -> sample.add("subscription", text));

        // an earlier release takes a note of two levels for that of a rewritten filter
        assertThat(narrowed.keySet())
                .filteredOn(RewrittenFilters::isNote)
                .hasSize(2)
                .allMatch(note -> RewrittenFilters.filterOfNote(note).isEmpty());
        assertThat(LinkInterest.restrict(LinkInterest.move(narrowed, "", "", 0), List.of("#")))
                .isEqualTo(Map.of("a/+/50%/#", 2, "a/x/50%/#", 2));
    }
}
