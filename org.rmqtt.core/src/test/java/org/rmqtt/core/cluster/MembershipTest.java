package org.rmqtt.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class MembershipTest {
    private static Stream<Membership> before(Membership next) {
        return Stream.of(Membership.values()).filter(state -> state.mayBecome(next));
    }

    @Test
    void aNodeBecomesAMemberOnlyByImportingItsSessions() {
        assertThat(before(Membership.MEMBER)).containsExactly(Membership.JOINING, Membership.EXPELLED);
    }

    @Test
    void onlyAMemberIsExpelled() {
        assertThat(before(Membership.EXPELLED)).containsExactly(Membership.MEMBER);
    }

    @Test
    void aNodeOfAClusterGetsALogOfItsOwnOnlyByLeaving() {
        assertThat(before(Membership.LEAVING)).containsExactly(Membership.MEMBER, Membership.EXPELLED);
        assertThat(before(Membership.STANDALONE)).contains(Membership.LEAVING).noneMatch(Membership::isInCluster);
        assertThat(before(Membership.WAITING)).containsExactly(Membership.STANDALONE, Membership.JOINING);
        assertThat(before(Membership.JOINING)).containsExactly(Membership.STANDALONE, Membership.WAITING);
    }

    @ParameterizedTest
    @EnumSource
    void noStateIsEnteredTwice(Membership state) {
        assertThat(state.mayBecome(state)).isFalse();
    }
}
