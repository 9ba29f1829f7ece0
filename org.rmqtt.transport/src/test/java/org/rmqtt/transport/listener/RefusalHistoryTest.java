package org.rmqtt.transport.listener;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.connection.RefusedClient;

class RefusalHistoryTest {
    private static final InetAddress HOST = InetAddress.getLoopbackAddress();
    private static final int FLOOD = 3 * RefusalHistory.MAX_ROWS;

    private final AtomicLong now = new AtomicLong(1);
    private final RefusalHistory history = new RefusalHistory(now::get);

    private static InetAddress address(int number) throws UnknownHostException {
        return InetAddress.getByAddress(new byte[] {10, 0, (byte) (number >> 8), (byte) number});
    }

    @Test
    void mergesRepeatsAndExpiresThemAfterTheLastOne() {
        history.add(HOST, "pump", "", "banned");
        now.set(9);
        history.add(HOST, "pump", null, "banned");

        now.addAndGet(RefusalHistory.TTL_MILLIS);
        assertThat(history.clients()).containsExactly(new RefusedClient(HOST, "pump", null, "banned", 2, 1, 9));
        now.incrementAndGet();
        assertThat(history.clients()).isEmpty();
        assertThat(history.total()).isEqualTo(2);
        assertThat(history.evicted()).isZero();
    }

    @Test
    void theConnectionsOfALinkShareARow() {
        history.add(HOST, "$link/plant/1", null, "wrong secret");
        history.add(HOST, "$link/plant/2", null, "wrong secret");
        history.add(HOST, "$link/plant", null, "wrong secret");

        assertThat(history.clients())
                .containsExactly(new RefusedClient(HOST, "$link/plant", null, "wrong secret", 3, 1, 1));
    }

    @Test
    void aScannerEvictsItsOwnRows() throws Exception {
        history.add(HOST, "pump", "fleet", "wrong password");
        for (int i = 0; i < FLOOD; i++) {
            history.add(address(1), "id" + i, "user" + i, "wrong password");
        }
        assertPumpIsListed();
    }

    @Test
    void aDeviceWithRandomIdsDoesNotHideItsNeighborBehindTheSameAddress() {
        history.add(HOST, "pump", "fleet", "wrong password");
        for (int i = 0; i < FLOOD; i++) {
            history.add(HOST, "id" + i, "looping", "wrong password");
        }
        assertPumpIsListed();
    }

    @Test
    void aScanFromManyAddressesDoesNotHideAnotherReason() throws Exception {
        history.add(HOST, "pump", null, "wrong password");
        for (int i = 0; i < FLOOD; i++) {
            history.add(address(i), null, null, "not MQTT");
        }
        assertPumpIsListed();
    }

    private void assertPumpIsListed() {
        assertThat(history.clients())
                .hasSize(RefusalHistory.MAX_ROWS)
                .extracting(RefusedClient::clientId)
                .contains("pump");
        assertThat(history.evicted()).isEqualTo(FLOOD + 1 - RefusalHistory.MAX_ROWS);
    }

    @Test
    void truncatesLongStringsAndMasksATokenInAName() {
        history.add(HOST, "c".repeat(60_000), "Bearer eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOiJhIn0.c2ln", "r".repeat(60_000));

        RefusedClient client = history.clients().get(0);
        assertThat(client.clientId()).isEqualTo("c".repeat(RefusalHistory.MAX_NAME_CHARS) + "...");
        assertThat(client.reason()).isEqualTo("r".repeat(RefusalHistory.MAX_REASON_CHARS) + "...");
        assertThat(client.username()).isEqualTo("Bearer ***");
    }
}
