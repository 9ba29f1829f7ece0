package org.rmqtt.queue;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.rmqtt.test.support.Seeds;

class LinkedSetTest {
    private static final class Item extends LinkedSet.Element<Item> {}

    @Test
    void behavesLikeALinkedHashSet() {
        Random random = new Random(Seeds.first());
        List<Item> items = Stream.generate(Item::new).limit(4).toList();
        LinkedSet<Item> set = new LinkedSet<>();
        Set<Item> model = new LinkedHashSet<>();
        for (int step = 0; step < 1000; step++) {
            Item item = items.get(random.nextInt(items.size()));
            if (random.nextBoolean()) {
                assertThat(set.remove(item)).isEqualTo(model.remove(item));
            } else if (model.add(item)) {
                set.add(item);
            }
            assertThat(set.stream()).containsExactlyElementsOf(model);
            assertThat(items.stream().filter(set::contains)).containsExactlyInAnyOrderElementsOf(model);
            assertThat(set.size()).isEqualTo(model.size());
        }
    }
}
