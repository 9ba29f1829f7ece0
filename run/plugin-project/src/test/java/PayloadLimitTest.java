package @package@;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.embedded.Rmqtt;
import org.rmqtt.testkit.TestClient;

class PayloadLimitTest {
    @Test
    void deliversOnlyPayloadsWithinTheLimit() {
        PayloadLimit plugin = new PayloadLimit(Map.of("max_payload_bytes", 5));
        try (Rmqtt broker = Rmqtt.builder().with(plugin).start();
                TestClient client = new TestClient(broker)) {
            assertEquals(ReasonCode.SUCCESS, client.connect("sensor"));
            assertEquals(ReasonCode.GRANTED_QOS_1, client.subscribe("greeting"));

            assertEquals(ReasonCode.QUOTA_EXCEEDED, client.publish("greeting", "good morning"));
            assertEquals(ReasonCode.SUCCESS, client.publish("greeting", "hello"));

            assertEquals("hello", client.receive().text());
        }
    }
}
