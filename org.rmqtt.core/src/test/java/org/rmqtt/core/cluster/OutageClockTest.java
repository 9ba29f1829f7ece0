package org.rmqtt.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class OutageClockTest {
    private final OutageClock outage = new OutageClock(100);

    @Test
    void aFirstPlaceEndsNoAbsence() {
        assertThat(outage.ended(1_000_000)).isZero();
    }

    @Test
    void aShortAbsenceIsNone() {
        outage.heard(1000);
        assertThat(outage.ended(1100)).isZero();
    }

    @Test
    void aLongAbsenceIsToldOnceWithItsBeginning() {
        outage.heard(1000);
        assertThat(outage.ended(1101)).isEqualTo(1000);
        assertThat(outage.ended(1102)).isZero();
    }

    @Test
    void whatIsHeardBeforeThePlaceIsThereAgainDoesNotHideIt() {
        outage.heard(1000);
        outage.heard(5000);
        outage.heard(5001);
        assertThat(outage.ended(5002)).isEqualTo(1000);
    }
}
