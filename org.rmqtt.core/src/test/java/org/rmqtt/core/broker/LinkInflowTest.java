package org.rmqtt.core.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.link.LinkGate;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.packet.PropertySet;
import org.rmqtt.api.packet.PubAck;
import org.rmqtt.api.packet.Publish;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.ClientLimits;
import org.rmqtt.core.plugin.TestHooks;

class LinkInflowTest implements LinkGate {
    @Override
    public Optional<AuthDecision.Deny> refusal(ClientInfo client) {
        return Optional.empty();
    }

    @Override
    public ClientLimits limits(ClientInfo client) {
        return ClientLimits.NONE;
    }

    @Override
    public boolean awaitsSubscriber(Message message) {
        return true;
    }

    @Test
    void aWaitingMessageGetsHeartbeatsAndIsNotReleasedByAStopOfThePlugin() {
        try (SteppedNode node = new SteppedNode()) {
            Runnable stop = TestHooks.register(node.broker.hooks(), this);
            SteppedClient reader = new SteppedClient(node, "reader", 0).subscribe(List.of("t"));
            SteppedClient link = new SteppedClient(node, "$link/a", 0);
            link.write(new Publish("t", new byte[0], QoS.AT_LEAST_ONCE, false, false, 1, MessageProperties.NONE));
            node.settle();
            node.elapse(500);
            node.settle();
            assertThat(link.replies).containsExactly(new PubAck(0xF000, ReasonCode.SUCCESS, PropertySet.NONE));

            stop.run();
            node.elapse(100);
            node.settle();
            assertThat(reader.messages).isEmpty();
        }
    }
}
