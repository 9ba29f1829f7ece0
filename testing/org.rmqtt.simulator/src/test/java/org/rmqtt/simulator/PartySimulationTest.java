package org.rmqtt.simulator;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.rmqtt.test.support.Seeds;

/** A short run of {@code run/simulate --parties}. */
class PartySimulationTest {
    @Test
    @Tag("long")
    void aLoneWellBehavedPartyMeetsNoGuard() {
        List<Long> seeds = Seeds.rounds("rmqtt.parties", 24);
        ByteArrayOutputStream output = new ByteArrayOutputStream();

        int status = Simulate.run(
                new PrintStream(output, true, UTF_8), "--parties", "--seed=" + seeds.get(0), "--runs=" + seeds.size());

        assertThat(status).as(output.toString(UTF_8)).isZero();
    }

    @Test
    void aSeedDecidesTheWholeRunWhetherItIsNarratedOrNot() {
        long hash = new PartySimulation(4).run().traceHash();

        assertThat(new PartySimulation(4).narrateTo(line -> {}).run().traceHash())
                .isEqualTo(hash);
    }
}
