package org.rmqtt.core.inbox;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SetIndexTest {
    @Test
    void findsEachSetByBothPartsOfItsName() {
        SetIndex<SetIndex.Named> index = new SetIndex<>();
        List<SetIndex.Named> sets = LongStream.range(-500, 500)
                .mapToObj(i -> new SetIndex.Named(i / 10, i % 10))
                .toList();

        sets.forEach(index::add);

        assertThat(sets)
                .allSatisfy(each -> assertThat(index.get(each.inbox, each.set)).isSameAs(each));
        assertThat(index.get(1, -1)).isNull();
    }
}
