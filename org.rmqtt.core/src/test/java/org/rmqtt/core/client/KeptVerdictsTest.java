package org.rmqtt.core.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.api.security.Verdict;
import org.rmqtt.core.loop.SystemEnvironment;

class KeptVerdictsTest {
    @ParameterizedTest
    @ValueSource(ints = {0, 10_000, Integer.MAX_VALUE})
    void theyAreBoundedCountWhatGoesAndGiveTheirRoomBack(int bytes) {
        AtomicInteger displaced = new AtomicInteger();
        Semaphore room = new Semaphore(bytes);
        KeptVerdicts kept =
                new KeptVerdicts(new KeptVerdicts.Room(SystemEnvironment.INSTANCE, room, displaced::incrementAndGet));
        List<String> topics = IntStream.range(0, 5000).mapToObj(i -> "t/" + i).toList();
        topics.forEach(topic -> kept.put(
                new Authorization.Request(Authorizer.Action.PUBLISH, topic, QoS.AT_MOST_ONCE, false),
                Permission.UNDISPUTED,
                Verdict.UNTIL_CHANGE));
        assertThat(topics.stream()
                        .filter(topic -> kept.get(Authorizer.Action.PUBLISH, topic, QoS.AT_MOST_ONCE, false) != null))
                .hasSizeBetween(1, Math.min(KeptVerdicts.MAX_ENTRIES, bytes / 200) + 1)
                .isEqualTo(topics.subList(displaced.get(), topics.size()));
        assertThat(kept.get(Authorizer.Action.PUBLISH, "t/4999", QoS.AT_MOST_ONCE, true))
                .isNull();
        kept.clear();
        assertThat(room.availablePermits()).isEqualTo(bytes);
    }
}
