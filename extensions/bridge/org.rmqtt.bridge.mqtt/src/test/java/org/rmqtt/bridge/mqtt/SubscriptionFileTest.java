package org.rmqtt.bridge.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SubscriptionFileTest {
    @Test
    void remembersARemovedFilterUntilItIsUnsubscribed(@TempDir Path data) throws IOException {
        SubscriptionFile file = new SubscriptionFile(data, "server", "id");
        assertThat(file.add(Set.of("a/+", "$share/g/küche 1/#"))).isEmpty();
        assertThat(file.add(Set.of("a/+", "b"))).containsExactly("$share/g/küche 1/#");
        assertThat(file.add(Set.of("a/+"))).containsExactly("$share/g/küche 1/#", "b");
        assertThat(new SubscriptionFile(data, "other", "id").add(Set.of())).isEmpty();
        file.replace(Set.of("a/+"));
        assertThat(file.add(Set.of("a/+"))).isEmpty();
    }
}
