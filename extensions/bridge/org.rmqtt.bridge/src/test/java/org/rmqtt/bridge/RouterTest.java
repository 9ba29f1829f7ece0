package org.rmqtt.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Messages that the present entries of a bridge must not send. */
class RouterTest {
    private final ModelBridge bridge = new ModelBridge(ModelBridge.Kind.PIPELINE, 16);

    @Test
    void inheritedMessagesBecomeDeadLetters() {
        bridge.feed.isInherited = message -> ModelBridge.text(message).startsWith("old");
        bridge.publish("a", List.of("old 1", "old 2", "new"));
        bridge.run(ModelBridge.SECOND);
        assertThat(bridge.written).containsExactly("new");
        assertThat(bridge.deadLetters()).containsExactly("old 1", "old 2");
        assertThat(bridge.feed.queue().messages()).isZero();
    }

    @Test
    void aMessageWhoseEntryWasRemovedBecomesADeadLetter() {
        bridge.publish("c", List.of("orphan"));
        bridge.run(ModelBridge.SECOND);
        assertThat(bridge.deadLetters()).containsExactly("orphan");
    }
}
