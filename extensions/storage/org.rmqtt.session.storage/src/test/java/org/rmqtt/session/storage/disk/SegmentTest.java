package org.rmqtt.session.storage.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.BitSet;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SegmentTest {
    private static final long FIRST = 1000;
    private static final int BODY = 500;

    /** Records of one size, so that what is estimated is exact. */
    @Test
    void knowsItsLiveBytesWheneverItIsAsked() {
        Random random = new Random(3);
        Segment segment = new Segment(new Header(1, 1, 0, FIRST, Header.Lengths.NONE), null);
        BitSet live = new BitSet();
        int next = 5;
        for (int step = 0; step < 2000; step++) {
            if (random.nextBoolean()) {
                Entries entries = new Entries();
                for (int i = random.nextInt(30); i > 0; i--) {
                    next += 1 + random.nextInt(2);
                    entries.add(EntrySums.form(EntrySums.RECORD, BODY), next, 0, segment.length);
                    segment.length += EntrySums.HEAD_BYTES + BODY;
                    live.set(next);
                }
                segment.add(entries);
            } else {
                int from = random.nextInt(next + 20) - 10;
                int to = from + random.nextInt(20);
                segment.drop(FIRST + from, FIRST + to);
                live.clear(Math.max(0, from), Math.max(0, to + 1));
            }
            if (random.nextInt(3) == 0) {
                assertThat(segment.liveBytes()).isEqualTo((long) live.cardinality() * (EntrySums.HEAD_BYTES + BODY));
            }
        }
    }
}
