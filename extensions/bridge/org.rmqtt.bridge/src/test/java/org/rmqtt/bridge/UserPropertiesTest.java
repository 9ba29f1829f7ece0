package org.rmqtt.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.config.KeySchema;
import org.rmqtt.api.config.MoreKeys;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.UserProperty;

class UserPropertiesTest {
    private static final Origin ORIGIN = new Origin(Origin.Kind.BRIDGE, 1, "client", null, null);

    @MoreKeys(
            keys = {
                @MoreKeys.Key(name = "remote.forward_all_from", type = boolean.class, absent = "false"),
                @MoreKeys.Key(name = "remote.forward_all_publish", type = boolean.class, absent = "false"),
                @MoreKeys.Key(name = "remote.forward_user_properties", type = boolean.class, absent = "true")
            })
    interface EntryKeys {}

    private static MessageProperties properties(String text) {
        return new MessageProperties(false, 60, text, text, null, List.of(new UserProperty("name", text)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anEntryDecidesWhetherTheyBecomeHeaders(boolean forwards) {
        Labels labels = new Labels(KeySchema.of(EntryKeys.class)
                .read(Map.of("remote.forward_user_properties", String.valueOf(forwards)))
                .settings());
        Load load = new Load(new ModelBridge(ModelBridge.Kind.PIPELINE, 1).outlet, null);
        Message message = new Message("a", new byte[0], QoS.AT_LEAST_ONCE, false, properties("text"), ORIGIN, 1000, 7);
        Map<String, String> headers = new HashMap<>();

        labels.of(
                new Parcel(load, new Parcel.Source(0, 1, message, 2000), 0, new Route("a", false, 0, true)),
                headers::put);

        assertThat(headers.containsKey("name")).isEqualTo(forwards);
        assertThat(headers).containsEntry("response_topic", "text");
    }

    @Test
    void controlCharactersOfAnotherBrokerDoNotReachSubscribers() {
        Arrival arrival = new Arrival("a", new byte[0], ORIGIN);
        arrival.byMqtt(properties("two\nlines"), null, null);

        assertThat(arrival.message("a", QoS.AT_LEAST_ONCE, false, 0).properties())
                .isEqualTo(new MessageProperties(
                        false, 60, "two lines", null, null, List.of(new UserProperty("name", "two lines"))));
    }
}
