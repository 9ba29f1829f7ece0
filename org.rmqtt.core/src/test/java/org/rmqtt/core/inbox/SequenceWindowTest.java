package org.rmqtt.core.inbox;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.BitSet;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.rmqtt.core.delivery.MessageNumbers;

class SequenceWindowTest {
    @Test
    void reportsExactlyTheNumbersThatWereSkipped() {
        Random random = new Random(1);
        for (int round = 0; round < 40; round++) {
            long base = random.nextLong() << MessageNumbers.ROW_BITS;
            int skipped = round < 3 ? round : random.nextInt(SequenceWindow.SPAN + 100);
            SequenceWindow window = new SequenceWindow();
            for (int n = 1; n < 3 * SequenceWindow.SPAN; n++) {
                if (n == skipped) {
                    continue;
                }
                window.add(base + n);
                BitSet expected = new BitSet();
                if (skipped > 0 && n > skipped && n - skipped < SequenceWindow.SPAN) {
                    expected.set(n - skipped - 1);
                }
                assertThat(window.missing(base + n).toByteArray())
                        .as("%d without %d", n, skipped)
                        .isEqualTo(expected.toByteArray());
            }
        }
    }
}
