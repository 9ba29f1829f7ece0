package org.rmqtt.core.routing;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ManyRoutesTest {
    @Test
    void theWorkPerSharedGroupDoesNotGrowWithTheirNumber() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        ManyRoutes routes = new ManyRoutes("t");
        int count = 10_000;
        long before = threads.getCurrentThreadAllocatedBytes();
        List<SharedGroup> groups = IntStream.range(0, count)
                .mapToObj(i -> routes.groupOrNew("g" + i))
                .toList();
        SharedGroup[] seen = routes.groups();
        groups.forEach(routes::dropGroup);
        long allocated = threads.getCurrentThreadAllocatedBytes() - before;
        assertThat(allocated / count).as("bytes per group").isLessThan(1000);
        assertThat(List.of(seen)).isEqualTo(groups);
        assertThat(routes.groups()).isEmpty();
        assertThat(routes.isEmpty()).isTrue();
    }
}
