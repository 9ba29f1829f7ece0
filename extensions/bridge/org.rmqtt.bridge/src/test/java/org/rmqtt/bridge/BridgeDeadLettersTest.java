package org.rmqtt.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.Message;

class BridgeDeadLettersTest {
    private final ModelBridge bridge = new ModelBridge(ModelBridge.Kind.PIPELINE, 16);
    private final BridgeDeadLetters letters = bridge.openDeadLetters();

    @Test
    void aMessageThatIsStoredAgainAfterACrashIsRetriedOnce() {
        bridge.feed.isInherited = message -> true;
        bridge.publish("a", List.of("1", "2", "2"));
        List<Message> queued = bridge.feed.waiting();
        bridge.run(ModelBridge.SECOND);
        // the crash has lost their acknowledgements
        queued.forEach(bridge.feed::add);
        bridge.run(ModelBridge.SECOND);

        bridge.feed.isInherited = message -> false;
        bridge.retry(letters);
        bridge.run(ModelBridge.SECOND);

        assertThat(bridge.written).containsExactly("1", "2", "2");
        assertThat(letters.store().count()).isZero();
    }

    @Test
    void aLetterThatIsRejectedAgainIsNoDuplicate() {
        bridge.feed.isInherited = message -> true;
        bridge.publish("a", List.of("1"));
        for (int i = 0; i < 3; i++) {
            bridge.run(ModelBridge.SECOND);
            bridge.retry(letters);
        }
        bridge.feed.isInherited = message -> false;
        bridge.run(ModelBridge.SECOND);

        assertThat(bridge.written).containsExactly("1");
    }
}
