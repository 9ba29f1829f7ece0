package org.rmqtt.core.limits.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.loop.SystemEnvironment;

class LoopMemoryTest {
    private static final Origin ORIGIN = new Origin(Origin.Kind.CUSTOM, 1, "publisher", null, null);

    private final MemoryBudget budget = new MemoryBudget(SystemEnvironment.INSTANCE, 100 << 20);

    private record Held(LoopMemory loop, Message message, LoopMemory.Holding holding) {
        void release() {
            loop.release(holding);
        }
    }

    private static Message message(int payloadBytes) {
        return new Message(
                "topic", new byte[payloadBytes], QoS.AT_LEAST_ONCE, false, MessageProperties.NONE, ORIGIN, 0);
    }

    /** Messages go to some sessions of some loops each and are given back in any order. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void whatIsHeldIsGivenBack(long seed) {
        Random random = new Random(seed);
        List<LoopMemory> loops =
                IntStream.range(0, 3).mapToObj(i -> new LoopMemory(budget)).toList();
        List<Held> held = new ArrayList<>();
        for (int step = 0; step < 3000; step++) {
            Message message = message(random.nextInt(4) == 0 ? random.nextInt(100_000) : random.nextInt(600));
            for (LoopMemory loop : loops) {
                for (int sessions = random.nextInt(4); sessions > 0; sessions--) {
                    held.add(new Held(loop, message, loop.hold(message)));
                }
            }
            for (int releases = random.nextInt(11); releases > 0 && !held.isEmpty(); releases--) {
                held.remove(random.nextInt(held.size())).release();
            }
            loops.forEach(LoopMemory::tell);
            long least = held.size() * (long) LoopMemory.PLACE;
            long most = held.stream()
                    .mapToLong(each -> LoopMemory.weigh(each.message()))
                    .sum();
            assertThat(budget.used()).isBetween(least, most).isEqualTo(budget.held(Holder.SESSIONS));
        }
        held.forEach(Held::release);
        loops.forEach(LoopMemory::tell);
        assertThat(budget.used()).isZero();
        assertThat(budget.payloads()).isZero();
    }

    @Test
    void aPictureForAThousandSessionsOfTwoLoopsCountsOnce() {
        Message picture = message(300_000);
        LoopMemory first = new LoopMemory(budget);
        LoopMemory second = new LoopMemory(budget);
        for (int i = 0; i < 500; i++) {
            first.hold(picture);
            second.hold(picture);
        }
        first.tell();
        second.tell();
        int places = 1000 * LoopMemory.PLACE;
        int weight = Weight.of(picture);
        assertThat(budget.used()).isEqualTo(places + weight + (weight - 300_000));
    }

    @Test
    void whatGoesFromAQueueToItsClientStaysOneMessage() {
        Message message = message(500);
        LoopMemory loop = new LoopMemory(budget);
        List<LoopMemory.Holding> waiting = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            waiting.add(loop.hold(message));
        }
        loop.hold(message(500));
        waiting.forEach(holding -> {
            loop.release(holding);
            loop.hold(message);
        });
        loop.tell();
        assertThat(budget.used()).isEqualTo(101 * LoopMemory.PLACE + 2 * Weight.of(message));
    }

    @Test
    void loopsTellInSteps() {
        LoopMemory loop = new LoopMemory(budget);
        int weight = LoopMemory.weigh(message(100));
        int most = LoopTally.STEP / weight;
        for (int i = 0; i < most; i++) {
            loop.hold(message(100));
        }
        assertThat(budget.used()).isZero();
        loop.hold(message(100));
        assertThat(budget.used()).isEqualTo((most + 1L) * weight);
    }
}
