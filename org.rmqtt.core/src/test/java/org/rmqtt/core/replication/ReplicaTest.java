package org.rmqtt.core.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class ReplicaTest {
    /** A new primary knows the records that are left, and not which numbers the one before had given. */
    @Test
    void everyRecordIsDroppedAlsoWhenNumbersAreGivenAgain() {
        Random random = new Random(3);
        Replica held = new Replica("c", 1, Replica.FIRST_SET, 1);
        TreeSet<Long> live = new TreeSet<>();
        long last = 0;
        for (int step = 0; step < 5000; step++) {
            if (random.nextInt(10) == 0) {
                last = live.isEmpty() ? 0 : live.last();
            } else if (live.isEmpty() || random.nextBoolean()) {
                live.add(++last);
                held.add(last, step + 1, null);
            } else {
                long number = List.copyOf(live).get(random.nextInt(live.size()));
                live.remove(number);
                assertThat(held.remove(number)).as("record %d", number).isNotNull();
            }
            assertThat(held.entries()).extracting(Replica.Entry::number).containsExactlyElementsOf(live);
            assertThat(held.size()).isEqualTo(live.size());
        }
    }
}
