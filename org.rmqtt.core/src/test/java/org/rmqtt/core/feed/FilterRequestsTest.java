package org.rmqtt.core.feed;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class FilterRequestsTest {

    private final FilterRequests requests = new FilterRequests();

    private CompletableFuture<Void> set(String filter) {
        requests.add(Set.of(filter));
        return requests.applied().toCompletableFuture();
    }

    @Test
    void laterRequestsDoNotStarveAnEarlierOne() {
        CompletableFuture<Void> first = set("a");
        assertThat(requests.wanted(true)).containsExactly("a");
        assertThat(requests.stepTaken(false)).isFalse();
        CompletableFuture<Void> skipped = set("b");
        CompletableFuture<Void> last = set("c");
        assertThat(first).isNotDone();

        assertThat(requests.wanted(true)).containsExactly("a");
        assertThat(requests.stepTaken(true)).isTrue();
        assertThat(first).isDone();
        assertThat(skipped).isNotDone();

        assertThat(requests.wanted(true)).containsExactly("c");
        assertThat(requests.stepTaken(true)).isFalse();
        assertThat(skipped).isDone();
        assertThat(last).isDone();
    }

    @Test
    void aRefusedRequestEndsAndIsStillWanted() {
        CompletableFuture<Void> refused = set("a");
        for (int step = 0; step < 2; step++) {
            assertThat(refused).isNotDone();
            requests.wanted(true);
            requests.stepTaken(false);
        }
        assertThat(refused).isDone();
        assertThat(requests.wanted(true)).containsExactly("a");
    }
}
