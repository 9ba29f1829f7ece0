package org.rmqtt.bridge.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.test.support.format.FormatSample;
import org.rmqtt.test.support.format.Sample;

class SubscriptionFormatTest {
    @FormatSample(file = "bridge-positions/mqtt.txt", writers = SubscriptionFile.class)
    void subscriptions(Sample sample, @TempDir Path data) throws IOException {
        Set<String> filters = Set.of("a/+/#", "$share/group/\u00e4 b");
        new SubscriptionFile(data, "server:1883", "client").add(filters);
        sample.addFiles(data);
        assertThat(new SubscriptionFile(data, "server:1883", "client").add(Set.of()))
                .isEqualTo(filters);
    }
}
