package org.rmqtt.api.overload;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FairSlotsTest {
    private final Deque<FairSlots.Request> holders = new ArrayDeque<>();
    private final List<String> dropped = new ArrayList<>();
    private long nowMillis;
    private int busyFrom = Integer.MAX_VALUE;
    private int ids;
    private final FairSlots slots =
            new FairSlots(1, 4 << 20, inUse -> inUse >= busyFrom, () -> TimeUnit.MILLISECONDS.toNanos(nowMillis));

    private FairSlots.Request ask(String address, String user) {
        String id = "id" + ids++;
        FairSlots.Request request = slots.request(
                new ClientSource(address.replace("*", id), user.replace("*", id), id),
                holders::add,
                () -> dropped.add(user));
        if (request.acquire(0)) {
            holders.add(request);
        }
        return request;
    }

    private void ask(int count, String address, String user) {
        for (int i = 0; i < count; i++) {
            ask(address, user);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"home/hangs", "*/hangs", "other/*"})
    void requestsThatHangLeaveSlotsForOthers(String source) {
        slots.setLimit(16);
        ask(30, source.split("/", 2)[0], source.split("/", 2)[1]);
        holders.clear();
        FairSlots.Request good = ask("home", "good");
        assertThat(holders).containsExactly(good);
    }

    @Test
    void aBurstPassesThroughTheReserve() {
        slots.setLimit(16);
        ask(100, "other", "*");
        holders.clear();
        ask(50, "home", "good");
        for (int i = 0; i < 50; i++) {
            assertThat(holders).hasSize(1);
            holders.remove().release();
        }
    }

    @Test
    void aBusyNodeUsesFewerSlotsAndDropsNobody() {
        slots.setLimit(7);
        busyFrom = 2;
        ask(20, "a", "u");
        assertThat(holders).hasSize(2);
        busyFrom = Integer.MAX_VALUE;
        holders.remove().release();
        assertThat(holders).hasSize(7);
        assertThat(dropped).isEmpty();
    }

    @Test
    void aFloodIsNamedAndPaysForTheFullQueue() {
        ask(3000, "a", "flood");
        assertThat(ask("a", "flood").waitsForOwnUser()).isTrue();
        assertThat(ask("a", "good").waitsForOwnUser()).isFalse();
        assertThat(dropped).containsOnly("flood").hasSize((int) slots.dropped());
    }

    /** A check takes 100 ms, a client arrives every 20 ms for 100 s, and it gives up after 5 s. */
    @ParameterizedTest
    @ValueSource(strings = {"*", "nat"})
    void completesMostOfItsPeakRateAtFiveTimesItsCapacity(String address) {
        Map<Long, FairSlots.Request> byDeadline = new HashMap<>();
        int completed = 0;
        for (; nowMillis < 110_000; nowMillis += 20) {
            FairSlots.Request late = byDeadline.remove(nowMillis);
            if (late != null) {
                late.abandon();
            }
            if (nowMillis % 100 == 0 && !holders.isEmpty()) {
                FairSlots.Request done = holders.remove();
                completed += byDeadline.containsValue(done) && nowMillis < 100_000 ? 1 : 0;
                done.release();
            }
            if (nowMillis < 100_000) {
                byDeadline.put(nowMillis + 5000, ask(address, "*"));
            }
        }
        assertThat(completed).isGreaterThan(800);
        FairSlots.Request afterwards = ask(address, "*");
        assertThat(holders).containsExactly(afterwards);
    }

    @Test
    void aClientThatHasFailedDoesNotWaitWhileASlotIsFree() {
        ask("home", "typo").failed();
        holders.remove().release();

        FairSlots.Request corrected = ask("home", "typo");

        assertThat(holders).containsExactly(corrected);
    }

    @Test
    void aFleetBehindOneAddressIsServedAlthoughOneDeviceFailsAndOneGivesUp() {
        ask("nat", "fleet").failed();
        FairSlots.Request impatient = ask("nat", "fleet");
        ask(1000, "nat", "fleet");
        nowMillis += 1000;
        impatient.abandon();

        for (int i = 0; i < 1000; i++) {
            holders.remove().release();
            assertThat(holders).hasSize(1);
        }
        assertThat(dropped).isEmpty();
    }
}
