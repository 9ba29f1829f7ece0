package org.rmqtt.link;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RefusedFiltersTest {

    private long now;
    private final RefusedFilters filters = new RefusedFilters("plant"::equals, () -> now);

    @Test
    void theWarningEndsWhenTheRetriesDo() {
        filters.refused("plant", "commands/#");
        now += RefusedFilters.DURATION_NANOS - 1;
        assertThat(filters.warning("plant")).contains("commands/#");

        now++;
        assertThat(filters.warning("plant")).isEmpty();
    }

    @Test
    void anOrdinaryClientRaisesNone() {
        filters.refused("", "commands/#");

        assertThat(filters.warning("")).isEmpty();
    }
}
