package org.rmqtt.runtime.banner;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class BannerTest {
    @Test
    void theSummaryHasNoCarriageReturnOnAnyPlatform() {
        assertThat(Banner.summary(List.of("RMQTT", "  console", "  data"))).isEqualTo("RMQTT\n  console\n  data");
    }
}
