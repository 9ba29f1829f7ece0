package org.rmqtt.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.rmqtt.state.Command.NodeRef;

class MembershipTest {
    private static final NodeRef SELF = new NodeRef(1, 1);
    private static final Membership STANDALONE = new Membership.Standalone(false);
    private static final Membership WAITING = new Membership.Waiting(false);
    private static final Membership JOINING = new Membership.Joining(WAITING);
    private static final Membership MEMBER = new Membership.Member(SELF, false);
    private static final Membership EXPELLED = new Membership.Expelled(List.of(), null, false);
    private static final Membership LEAVING = new Membership.Leaving(MEMBER);
    private static final Membership HANDING_OVER = new Membership.HandingOver(SELF, null, null, false);

    private static Stream<Membership> before(Membership next) {
        return Stream.of(STANDALONE, WAITING, JOINING, MEMBER, EXPELLED, LEAVING, HANDING_OVER)
                .filter(state -> !state.equals(next) && state.mayBecome(next));
    }

    @Test
    void aNodeBecomesAMemberOnlyByImportingItsSessions() {
        assertThat(before(MEMBER)).containsExactly(JOINING, EXPELLED);
    }

    @Test
    void onlyAMemberIsExpelled() {
        assertThat(before(EXPELLED)).containsExactly(MEMBER);
    }

    @Test
    void aNodeOfAClusterGetsALogOfItsOwnOnlyByLeaving() {
        assertThat(before(LEAVING)).containsExactly(MEMBER, EXPELLED);
        assertThat(before(STANDALONE)).containsExactly(WAITING, LEAVING, HANDING_OVER);
        assertThat(before(WAITING)).containsExactly(STANDALONE, JOINING);
        assertThat(before(JOINING)).containsExactly(STANDALONE, WAITING);
    }

    @Test
    void aNodeThatIsToldToWaitWhileItJoinsWaitsIfTheJoinFails() {
        assertThat(new Membership.Joining(STANDALONE).waiting(true)).isEqualTo(JOINING);
        assertThat(MEMBER.waiting(true)).isEqualTo(MEMBER);
    }
}
