package org.rmqtt.core.limits.space;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.broker.SpaceOwner;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.tenant.Tenant;
import org.rmqtt.core.limits.capacity.StoreUsage;

class OwnerTallyTest {
    @Test
    void findsLargeOwnersAmongMoreThanItCanRemember() {
        OwnerTally<String> tally = new OwnerTally<>();
        for (int i = 0; i < 50_000; i++) {
            tally.add("device" + i, "user" + i, 6, 1);
            tally.add("random" + i, "sketch", 2, 1);
            tally.add("logger", "fleet", 2, 1);
        }
        assertThat(tally.largest(new StoreUsage(500_000, 500_000)))
                .filteredOn(OwnerTally.Total::isLarge)
                .containsExactly(
                        new OwnerTally.Total<>("sketch", 100_000, 50_000, true),
                        new OwnerTally.Total<>("logger", 100_000, 50_000, true));
    }

    @Test
    void equalUserNamesOfTwoTenantsAreDifferentOwners() {
        assertThat(Stream.of("a", "b")
                        .map(tenant -> new Origin(
                                Origin.Kind.CUSTOM, 1, new Tenant(tenant).mountClientId("pump"), "admin", "10.0.0.1:5"))
                        .map(origin ->
                                Owners.of(SpaceOwner.Data.RETAINED, origin).account()))
                .doesNotHaveDuplicates();
    }
}
