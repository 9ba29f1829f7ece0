package org.rmqtt.core.plugin;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.event.BrokerEvent;
import org.rmqtt.api.event.BrokerListener;

/** Which listeners receive an event. */
class EventTypeTest {
    @ParameterizedTest
    @ValueSource(
            classes = {
                BrokerEvent.ClientKeepAlive.class,
                BrokerEvent.MessageExpired.class,
                BrokerEvent.OfflineInflightMessage.class
            })
    void anOptInEventReachesOnlyListenersThatNameIt(Class<?> type) {
        long named = EventType.parse(new String[] {type.getSimpleName()});

        assertThat(named & EventType.exceptMessages()).isZero();
        assertThat(named & EventType.parse(new String[] {BrokerListener.ALL})).isZero();
    }
}
