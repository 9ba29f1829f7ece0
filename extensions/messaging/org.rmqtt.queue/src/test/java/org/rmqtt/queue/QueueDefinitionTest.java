package org.rmqtt.queue;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.KeySchema;

/** Earlier releases have saved the empty fields of a form. */
class QueueDefinitionTest {
    private final Map<String, Object> properties = new HashMap<>(Map.of(
            "queues.0.name", "jobs",
            "queues.0.topic_filter", "jobs/#",
            "queues.1.name", "orders",
            "queues.1.topic_filter", "orders/#"));

    @ParameterizedTest
    @ValueSource(strings = {"queues.0.name", "queues.0.topic_filter"})
    void anEmptyRequiredKeyIsReportedAndStopsOnlyItsQueue(String key) {
        properties.put(key, "");

        assertThat(KeySchema.of(QueueConfig.class).read(properties).findings())
                .singleElement()
                .returns(key, Finding::path)
                .returns(Finding.Kind.UNUSABLE, Finding::kind);
        assertThat(QueueDefinition.read(properties))
                .extracting(QueueDefinition::name)
                .containsExactly("orders");
    }

    @Test
    void anEmptyOptionalKeyIsNotSet() {
        Map<String, Object> emptied = new HashMap<>(properties);
        emptied.putAll(Map.of("queues.0.tenant", "", "queues.0.shared_group", ""));

        assertThat(QueueDefinition.read(emptied)).isEqualTo(QueueDefinition.read(properties));
    }
}
