package org.rmqtt.cluster.raft.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.rmqtt.cluster.raft.server.UnderWay.Sent;

class UnderWayTest {
    private static final int WORKERS = 10;

    private final UnderWay underWay = new UnderWay();

    private Sent added(int commands) {
        Sent entry = new Sent(Collections.nCopies(commands, Waiting.command(new byte[1], failure -> {})));
        underWay.add(entry);
        return entry;
    }

    private boolean hasRoom() {
        return underWay.hasRoom(WORKERS);
    }

    @Test
    void aPlaceInTheLogMakesRoomForTheNext() {
        Sent first = added(9);
        assertThat(hasRoom()).isTrue();
        Sent second = added(9);
        assertThat(hasRoom()).isFalse();
        underWay.placed(first);
        assertThat(hasRoom()).isTrue();
        underWay.placed(second);
        assertThat(underWay.own()).isEqualTo(18);
    }

    @Test
    void anOutcomeMakesRoomWhenThreeTimesAsManyAreOpen() {
        Sent first = added(20);
        Sent second = added(10);
        underWay.placed(first);
        underWay.placed(second);
        assertThat(hasRoom()).isFalse();
        underWay.end(second);
        assertThat(hasRoom()).isTrue();
        assertThat(underWay.entries()).isOne();
    }

    @Test
    void aPlaceThatIsToldAfterTheOutcomeMakesNoMoreRoom() {
        Sent late = added(4);
        underWay.end(late);
        underWay.placed(late);
        added(10);
        assertThat(hasRoom()).isFalse();
    }

    @Test
    void whatComesBackGoesAgainInItsOrderWhenNothingElseIsOpen() {
        Sent first = added(1);
        Sent second = added(2);
        Sent third = added(3);
        assertThat(underWay.comeBack(third)).isTrue();
        assertThat(underWay.comeBack(first)).isTrue();
        assertThat(underWay.hasComeBack()).isTrue();
        assertThat(underWay.takeBack()).isEmpty();
        assertThat(underWay.open(entry -> true)).containsExactly(second);
        underWay.end(second);
        assertThat(underWay.takeBack())
                .containsExactlyElementsOf(
                        List.of(first.batch.get(0), third.batch.get(0), third.batch.get(1), third.batch.get(2)));
        assertThat(underWay.hasComeBack()).isFalse();
        assertThat(underWay.entries()).isZero();
        assertThat(underWay.own()).isZero();
    }

    @Test
    void whatIsRefusedNeverSeemsToHaveAPlace() {
        underWay.placed(added(1));
        assertThat(underWay.allHavePlaces()).isTrue();
        Sent refused = added(1);
        refused.outcome.complete(Outcome.NOT_APPENDED);
        assertThat(underWay.allHavePlaces()).isFalse();
        underWay.comeBack(refused);
        assertThat(underWay.allHavePlaces()).isFalse();
    }

    @Test
    void nothingComesBackAfterTheEnd() {
        Sent first = added(1);
        Sent second = added(2);
        assertThat(underWay.comeBack(first)).isTrue();
        assertThat(underWay.close()).containsExactly(second);
        assertThat(underWay.takeBack()).isEqualTo(first.batch);
        assertThat(underWay.comeBack(second)).isFalse();
        underWay.end(second);
        assertThat(underWay.own()).isZero();
    }
}
