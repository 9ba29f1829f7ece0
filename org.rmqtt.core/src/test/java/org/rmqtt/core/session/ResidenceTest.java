package org.rmqtt.core.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ResidenceTest {
    @ParameterizedTest
    @CsvSource({
        "RECOVERING, RESIDENT SURRENDERED ENDED",
        "RESIDENT, SURRENDERED TRANSFERRED ENDED",
        "SURRENDERED, ''",
        "TRANSFERRED, ''",
        "ENDED, ''"
    })
    void anIllegalTransitionIsRefusedAndChangesNothing(Residence from, String legal) {
        for (Residence to : Residence.values()) {
            SessionResidence residence = new SessionResidence(from, 0);
            if (legal.contains(to.name())) {
                residence.moveTo(to, null);
                assertThat(residence.state()).isEqualTo(to);
            } else {
                assertThatThrownBy(() -> residence.moveTo(to, null))
                        .isInstanceOf(IllegalStateException.class)
                        .hasMessageContaining("from " + from + " to " + to);
                assertThat(residence.state()).isEqualTo(from);
            }
        }
    }
}
