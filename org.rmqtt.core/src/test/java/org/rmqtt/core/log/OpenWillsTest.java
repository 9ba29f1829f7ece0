package org.rmqtt.core.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.packet.Will;
import org.rmqtt.core.limits.memory.Holder;
import org.rmqtt.core.limits.memory.MemoryBudget;
import org.rmqtt.core.limits.memory.Weight;
import org.rmqtt.core.loop.SystemEnvironment;
import org.rmqtt.state.Obligation;

class OpenWillsTest {
    private static final Will WILL = new Will("t", new byte[5000], QoS.AT_MOST_ONCE, false, 0, MessageProperties.NONE);

    private final MemoryBudget memory = new MemoryBudget(SystemEnvironment.INSTANCE, 1 << 20);
    private final OpenWills wills = new OpenWills(memory);

    private static Obligation owed(long id, long node) {
        return new Obligation(id, node, 0, "client", 1, WILL);
    }

    @Test
    void aWillCountsOnceUntilItIsPublished() {
        wills.add(owed(1, 1));
        wills.add(owed(1, 2));
        wills.add(owed(2, 1));
        assertThat(memory.held(Holder.WILLS)).isEqualTo(2L * Weight.of(WILL));
        wills.remove(owed(1, 2));
        wills.remove(owed(1, 2));
        assertThat(memory.held(Holder.WILLS)).isEqualTo(Weight.of(WILL));
        wills.reset(List.of(owed(3, 1)));
        assertThat(memory.held(Holder.WILLS)).isEqualTo(Weight.of(WILL));
        wills.reset(List.of());
        assertThat(memory.held(Holder.WILLS)).isZero();
    }
}
