package org.rmqtt.web.hook;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.config.KeySchema;

class HookCheckTest {
    private static final String URL = "http://localhost/secret";

    private static List<String> rollbackRisks(String event) {
        Map<String, Object> keys = Map.of(
                "urls", new String[] {URL}, "rule." + event + ".0.action", "a", "rule." + event + ".1.action", "a");
        return new HookCheck()
                .checkRollback(KeySchema.of(WebHook.Config.class).read(keys).usable(), Path.of("data"));
    }

    @Test
    void aDurableQueueIsARollbackRisk() {
        assertThat(rollbackRisks("message_publish"))
                .singleElement()
                .asString()
                .endsWith("DELETE /api/v1/bridges/rmqtt-web-hook/" + QueueSpec.name("a", URL))
                .doesNotContain("secret");
    }

    @Test
    void otherEventsHaveNoQueue() {
        assertThat(rollbackRisks("client_connected")).isEmpty();
    }
}
