package org.rmqtt.ban;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.access.Ban;

/** What a node that was offline or partitioned off does to a ban when it returns. */
class OutdatedNodeTest {
    private static final long HOUR = TimeUnit.HOURS.toMillis(1);
    private static final long YEAR = TimeUnit.DAYS.toMillis(365);
    private static final long NOW = 50 * YEAR;
    private static final long LIFTED = 0;

    private final BanTable cluster = new BanTable();
    private final BanTable outdated = new BanTable();

    private static Ban ban(long untilMillis) {
        return new Ban(Ban.Kind.USERNAME, "eve", untilMillis, "");
    }

    private static void set(BanTable node, long untilMillis, long clock) {
        node.put(node.next(ban(untilMillis), clock), BanTable.MAX_BYTES);
    }

    private void exchange() {
        for (BanTable to : List.of(outdated, cluster, outdated)) {
            (to == cluster ? outdated : cluster)
                    .differing(to.digests())
                    .forEach(record -> to.merge(record, NOW).ifPresent(merged -> to.put(merged, BanTable.MAX_BYTES)));
        }
        assertThat(outdated.digests()).isEqualTo(cluster.digests());
    }

    private long endAfterExchange() {
        exchange();
        return cluster.find(ban(0), NOW).map(Ban::untilMillis).orElse(LIFTED);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 24, 10_000})
    void itsLaterBanDoesNotShortenOneThatItMissed(long hours) {
        set(cluster, Ban.FOR_EVER, NOW);
        set(outdated, NOW + hours * HOUR, NOW + 10);

        assertThat(endAfterExchange()).isEqualTo(Ban.FOR_EVER);
    }

    @ParameterizedTest
    @ValueSource(longs = {-1, 0, 1})
    void itsLiftDoesNotEndABanThatWasRenewedWhateverTheClockSays(long yearsOff) {
        set(cluster, Ban.FOR_EVER, NOW);
        exchange();
        set(cluster, Ban.FOR_EVER, NOW + yearsOff * YEAR);
        set(outdated, LIFTED, NOW + 2 * YEAR);

        assertThat(endAfterExchange()).isEqualTo(Ban.FOR_EVER);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 10_000})
    void itDoesNotBringBackABanThatWasShortenedOrLifted(long hours) {
        set(cluster, Ban.FOR_EVER, NOW);
        exchange();
        set(cluster, NOW + 2 * hours * HOUR, NOW + 10);
        assertThat(endAfterExchange()).isEqualTo(NOW + 2 * hours * HOUR);

        set(cluster, LIFTED, NOW + 20);
        set(cluster, NOW + hours * HOUR, NOW + 30);
        assertThat(endAfterExchange()).isEqualTo(NOW + hours * HOUR);
    }

    @Test
    void aNodeWhoseClockIsBehindCanLiftABan() {
        set(cluster, Ban.FOR_EVER, NOW);
        exchange();
        set(outdated, LIFTED, 0);

        assertThat(endAfterExchange()).isEqualTo(LIFTED);
    }
}
