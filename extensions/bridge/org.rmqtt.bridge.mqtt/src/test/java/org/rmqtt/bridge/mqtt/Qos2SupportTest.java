package org.rmqtt.bridge.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.QoS;

class Qos2SupportTest {
    private final Qos2Support support = new Qos2Support();

    @Test
    void downgradesAfterTwoConnectionsWithoutAnAnswerUnlessTheMessageWasTheCause() {
        assertThat(List.of(support.failed(), support.failed())).containsExactly(false, true);
        assertThat(support.maxQos()).isEqualTo(QoS.AT_LEAST_ONCE);
        support.doubt();
        assertThat(support.maxQos()).isEqualTo(QoS.EXACTLY_ONCE);
    }

    @Test
    void outagesOfAServerThatHasAnsweredChangeNothing() {
        support.answered();
        assertThat(List.of(support.failed(), support.failed(), support.failed()))
                .containsOnly(false);
        assertThat(support.maxQos()).isEqualTo(QoS.EXACTLY_ONCE);
    }
}
