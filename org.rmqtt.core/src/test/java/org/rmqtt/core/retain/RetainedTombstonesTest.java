package org.rmqtt.core.retain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.core.retain.RetainedTombstones.MAX_TOMBSTONES;

import org.junit.jupiter.api.Test;
import org.rmqtt.core.retain.RetainedTombstones.Tombstone;

class RetainedTombstonesTest {
    @Test
    void theOldestHalfIsEvictedEvenIfAllAreRecent() {
        RetainedTombstones tombstones = new RetainedTombstones(() -> null);

        for (int i = 0; i <= MAX_TOMBSTONES; i++) {
            tombstones.add(new Tombstone("t" + i, i, 1));
        }

        assertThat(tombstones.topics().size()).isEqualTo(MAX_TOMBSTONES / 2 + 1);
        assertThat(tombstones.get("t0")).isNull();
        assertThat(tombstones.get("t" + MAX_TOMBSTONES)).isNotNull();
    }
}
