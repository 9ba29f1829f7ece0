package org.rmqtt.cluster.raft.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.rmqtt.cluster.raft.server.RaftNode.Peer;

/** Five members, of which 1, 2 and 3 vote and 1 leads. */
class VoterPlanTest {
    private static final Set<Long> ALL = Set.of(1L, 2L, 3L, 4L, 5L);

    private final List<Peer> members = LongStream.rangeClosed(1, 5)
            .mapToObj(id -> new Peer(id, id + "-disk", "", 0, id <= 3))
            .collect(Collectors.toList());

    private Optional<String> next(Set<Long> inSync, Set<Long> departing) {
        return new VoterPlan(members, 1, inSync, departing, 3).next().map(Change::toString);
    }

    @Test
    void healthyVotersStay() {
        assertThat(next(ALL, Set.of())).isEmpty();
    }

    @Test
    void aVoteGoesToANodeThatIsInSyncAndStays() {
        assertThat(next(ALL, Set.of(2L))).contains("node 4 becomes a voter in place of node 2");
        assertThat(next(ALL, Set.of(2L, 4L))).contains("node 5 becomes a voter in place of node 2");
        assertThat(next(Set.of(1L, 3L, 4L), Set.of(2L, 4L))).isEmpty();
    }

    @Test
    void nothingChangesWhileTheRemainingVotersCouldNotElectALeader() {
        assertThat(next(Set.of(1L, 2L, 4L, 5L), Set.of(2L))).isEmpty();
    }

    @Test
    void thePreferredLeaderGetsAVote() {
        members.set(4, members.get(4).withPriority(1));
        assertThat(next(ALL, Set.of())).contains("node 5 becomes a voter in place of node 3");
    }
}
