package org.rmqtt.core.limits.throttle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.rmqtt.api.throttle.ThrottleReason.FAILED_AUTHENTICATION;
import static org.rmqtt.api.throttle.ThrottleReason.PACKET_FLOOD;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.throttle.ThrottledClient;

class ThrottledClientsTest {
    private final ManualClock clock = new ManualClock();
    private final ThrottledClients registry = new ThrottledClients(clock);

    private static InetAddress address(int host) {
        try {
            return InetAddress.getByAddress(new byte[] {10, (byte) (host >> 16), (byte) (host >> 8), (byte) host});
        } catch (UnknownHostException e) {
            throw new AssertionError(e);
        }
    }

    private void report(String clientId, int host, int times) {
        for (int i = 0; i < times; i++) {
            registry.report(clientId, "fleet", address(host), PACKET_FLOOD);
        }
    }

    private List<String> ids() {
        return registry.list().stream().map(ThrottledClient::clientId).toList();
    }

    @Test
    void listsAClientFromItsThirdReportForTenMinutes() {
        report("pump", 1, 2);
        assertThat(ids()).isEmpty();

        clock.millis = 30_000;
        report("pump", 1, 1);
        assertThat(registry.list())
                .containsExactly(new ThrottledClient("pump", "fleet", address(1), PACKET_FLOOD, 3, 2, 0, 30_000));

        clock.millis += 600_000;
        assertThat(ids()).containsExactly("pump");
        clock.millis++;
        assertThat(ids()).isEmpty();
    }

    @Test
    void ranksCurrentOffendersAboveFormerOnes() {
        report("former", 1, 1000);
        clock.millis = 300_000;
        report("mild", 2, 5);
        report("worst", 3, 50);

        assertThat(ids()).containsExactly("worst", "mild", "former");
    }

    @Test
    void listsChangingClientIdsAsOneEntryWithTheirCommonUser() {
        IntStream.range(0, 10_000).forEach(i -> report("random-" + i, 1, 1));
        assertThat(registry.list())
                .extracting(ThrottledClient::clientId, ThrottledClient::username, ThrottledClient::count)
                .containsExactly(tuple(null, "fleet", 10_000L));

        registry.report("random", "other", address(1), PACKET_FLOOD);
        assertThat(registry.list().get(0).username()).isNull();
    }

    @Test
    void namesEachFailingDeviceBehindOneAddress() {
        for (int i = 0; i < 300; i++) {
            registry.report("device-" + i % 100, null, address(1), FAILED_AUTHENTICATION);
        }

        assertThat(ids()).hasSize(100).doesNotContainNull();
    }

    /** The offender begins when the table is full. It has an address of its own, or shares that of the other source. */
    @ParameterizedTest
    @CsvSource({"2, 1, 0.01", "2, 30, 0.01", "1, 1, 0.5", "1, 5, 0.5"})
    void inventedClientIdsDoNotHideTheOffender(int host, int reportsPerId, double offencesPerId) {
        for (int i = 0; i < 6000; i++) {
            clock.millis += 10;
            report("random-" + i, 1, reportsPerId);
            if (i > 1000 && clock.randomInt(100) < 100 * offencesPerId) {
                report("offender", host, 1);
            }
        }

        assertThat(ids()).hasSizeLessThanOrEqualTo(ThrottleTable.CAPACITY);
        assertThat(ids().stream().limit(3)).contains("offender");
    }

    @Test
    void listsASampleWhenThousandsOfClientsTakeTurns() {
        for (int i = 0; i < 25_000; i++) {
            clock.millis = i / 5;
            report("device-" + i % 5000, i % 5000, 1);
        }

        assertThat(ids()).hasSizeBetween(100, ThrottleTable.CAPACITY);
        assertThat(registry.reports(PACKET_FLOOD)).isEqualTo(25_000);
    }

    @Test
    void truncatesLongNamesBetweenCodePoints() {
        report("x" + "😀".repeat(10_000), 1, 3);

        assertThat(ids()).containsExactly("x" + "😀".repeat(127));
    }

    @Test
    void countsReportsFromSeveralThreads() throws InterruptedException {
        List<Thread> threads = Collections.<Runnable>nCopies(4, () -> report("pump", 1, 20_000)).stream()
                .map(Thread::new)
                .toList();
        threads.forEach(Thread::start);
        for (Thread thread : threads) {
            thread.join();
        }

        assertThat(registry.list()).extracting(ThrottledClient::count).containsExactly(80_000L);
    }
}
