package org.rmqtt.transport.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PacketRoomTest {
    private final PacketRoom room = new PacketRoom(1000);
    private final List<String> told = new ArrayList<>();

    private PacketRoom.Tenant tenant(String name) {
        return new PacketRoom.Tenant() {
            @Override
            public void onRoom() {
                told.add(name + " has room");
            }

            @Override
            public void onOthersWait() {
                told.add(name + " is in the way");
            }
        };
    }

    @Test
    void whoFindsNoRoomWaitsInOrder() {
        PacketRoom.Claim first = room.claim(tenant("first"), 600, 10);
        PacketRoom.Claim second = room.claim(tenant("second"), 500, 10);
        PacketRoom.Claim third = room.claim(tenant("third"), 100, 10);
        assertThat(room.isGranted(first)).isTrue();
        assertThat(room.isGranted(second)).isFalse();
        assertThat(room.isGranted(third)).as("nobody overtakes").isFalse();
        room.press(third);
        assertThat(told).isEmpty();
        room.press(second);
        room.giveBack(first);
        assertThat(told).containsExactly("first is in the way", "second has room", "third has room");
    }

    @Test
    void whoWaitsMayLeave() {
        PacketRoom.Claim first = room.claim(tenant("first"), 1000, 10);
        PacketRoom.Claim second = room.claim(tenant("second"), 1000, 10);
        room.claim(tenant("third"), 1000, 10);
        room.giveBack(second);
        room.giveBack(first);
        assertThat(told).containsExactly("third has room");
    }

    @Test
    void whatIsLargerThanTheRoomHoldsUpNobody() {
        assertThat(room.claim(tenant("large"), 1001, 10)).isNull();
        assertThat(room.isGranted(room.claim(tenant("small"), 1000, 10))).isTrue();
    }

    @Test
    void whatWaitsIsBoundedToo() {
        room.claim(tenant("first"), 1000, 10);
        assertThat(room.claim(tenant("second"), 1000, 990)).isNotNull();
        assertThat(room.claim(tenant("third"), 1000, 11)).isNull();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void everybodyHasRoomInTheEnd(long seed) {
        Random random = new Random(seed);
        List<PacketRoom.Claim> claims = new ArrayList<>();
        for (int i = 0; i < 1000; i++) {
            PacketRoom.Claim claim = room.claim(tenant("any"), 1 + random.nextInt(1000), 1);
            if (claim != null) {
                claims.add(claim);
            }
            while (claims.size() > random.nextInt(50)) {
                // those that have room finish in any order; some that wait give up
                room.giveBack(claims.remove(random.nextInt(claims.size())));
            }
        }
        claims.forEach(room::giveBack);
        assertThat(room.isGranted(room.claim(tenant("last"), 1000, 1))).isTrue();
    }

    @Test
    void aStalledUploadIsLeftAloneWhileNobodyWaits() {
        PacketRoom.Claim stalled = room.claim(tenant("stalled"), 600, 10);
        PacketRoom.Claim gone = room.claim(tenant("gone"), 600, 10);
        room.giveBack(gone);

        room.press(gone);

        assertThat(room.isGranted(stalled)).isTrue();
        assertThat(told).isEmpty();
    }
}
