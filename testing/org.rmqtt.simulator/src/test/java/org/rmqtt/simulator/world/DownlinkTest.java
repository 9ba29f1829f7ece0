package org.rmqtt.simulator.world;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.rmqtt.simulator.kernel.Scheduler;

class DownlinkTest {
    @Test
    void aFastLinkCarriesLargeMessagesAtItsPace() {
        int bytesPerSecond = 6_000_000;
        Scheduler scheduler = new Scheduler(1);
        Downlink link = new Downlink(scheduler, () -> new Pace(bytesPerSecond, 0), () -> {});

        while (scheduler.millis() < 1000) {
            while (link.isWritable()) {
                link.send(12_000, false, delay -> {});
            }
            scheduler.runFor(1);
        }

        assertThat(link.progress().deliveredBytes()).isBetween(bytesPerSecond / 2L, (long) bytesPerSecond);
    }
}
