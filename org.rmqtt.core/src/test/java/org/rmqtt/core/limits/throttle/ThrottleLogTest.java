package org.rmqtt.core.limits.throttle;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.throttle.ThrottleReason;

class ThrottleLogTest {
    private final ManualClock clock = new ManualClock();
    private final ThrottledClients registry = new ThrottledClients(clock);
    private final ThrottleLog log = new ThrottleLog(clock, registry);

    private void report(String clientId) {
        registry.report(clientId, "fleet", InetAddress.getLoopbackAddress(), ThrottleReason.FAILED_AUTHENTICATION);
    }

    /** Reports each client once per second. */
    private List<String> linesDuring(int seconds, String... clientIds) {
        List<String> lines = new ArrayList<>();
        for (int i = 0; i < seconds; i++) {
            clock.millis += 1000;
            List.of(clientIds).forEach(this::report);
            log.nextLine().ifPresent(lines::add);
        }
        return lines;
    }

    @Test
    void namesAClientOnceInTenMinutesUntilItStops() {
        assertThat(linesDuring(600, "pump-7"))
                .containsExactly(
                        "Throttling client \"pump-7\" (user \"fleet\") at 127.0.0.1: its authentication keeps failing"
                                + " (failed_authentication, 10 times in 9 s). See GET /api/v1/throttled");
        assertThat(linesDuring(300, "pump-7")).hasSize(1);
        assertThat(linesDuring(600)).isEmpty();
    }

    @Test
    void ignoresOneBurstAndAFewWaits() {
        IntStream.range(0, 1000).forEach(i -> report("burst"));

        assertThat(linesDuring(9, "few")).isEmpty();
    }

    @Test
    void logsTwoLinesAMinuteForAWholeFleet() {
        List<String> lines = linesDuring(
                60, IntStream.range(0, 100).mapToObj(i -> "device-" + i).toArray(String[]::new));

        assertThat(lines).hasSize(2).first().asString().contains("and 97 more");
    }

    @Test
    void aClientIdCannotForgeALineOrAnotherClient() {
        assertThat(linesDuring(10, "a\\\"; client \"b\r\nERROR %s {}"))
                .singleElement()
                .asString()
                .startsWith("Throttling client \"a\\\\\\\"; client \\\"b??ERROR %s {}\" (user");
    }
}
