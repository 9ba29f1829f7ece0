package org.rmqtt.core.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.packet.ConnAck;
import org.rmqtt.api.packet.Connect;
import org.rmqtt.api.packet.PropertySet;
import org.rmqtt.api.packet.PubAck;
import org.rmqtt.api.packet.Publish;
import org.rmqtt.api.packet.Will;
import org.rmqtt.api.plugin.DeliveryInterceptor;
import org.rmqtt.api.plugin.FilterInterceptor;
import org.rmqtt.api.plugin.Interception;
import org.rmqtt.api.plugin.PublishInterceptor;
import org.rmqtt.core.plugin.Hooks;
import org.rmqtt.core.plugin.TestHooks;

/** No traffic passes an interceptor that is being replaced, or that fails. */
class InterceptorReplacementTest {
    private static final PublishInterceptor LENIENT = (_, _) -> Interception.PROCEED;
    private static final PublishInterceptor VALIDATOR = (_, message) -> message.payload()[0] == '{'
            ? Interception.PROCEED
            : Interception.refuse(ReasonCode.PAYLOAD_FORMAT_INVALID, "malformed");
    private static final PublishInterceptor BROKEN = (_, _) -> {
        throw new IllegalStateException();
    };

    private final SteppedNode node = new SteppedNode();
    private final Hooks hooks = node.broker.hooks();
    private final SteppedClient reader = new SteppedClient(node, "reader", 0).subscribe(List.of("t"));
    private final SteppedClient sensor = new SteppedClient(node, "sensor", 1);

    private int packetId;

    @AfterEach
    void close() {
        node.close();
    }

    private Runnable deploy(PublishInterceptor interceptor) {
        Runnable unregister = TestHooks.deploy(hooks, PublishInterceptor.class, interceptor, true);
        node.settle();
        return unregister;
    }

    private void publish(SteppedClient client, String text) {
        client.write(new Publish(
                "t", text.getBytes(UTF_8), QoS.AT_LEAST_ONCE, false, false, ++packetId, MessageProperties.NONE));
        node.settle();
    }

    private static List<ReasonCode> acks(SteppedClient client) {
        return client.replies.stream()
                .filter(PubAck.class::isInstance)
                .map(ack -> ((PubAck) ack).reason())
                .toList();
    }

    private Message message(Origin.Kind kind) {
        Origin origin = new Origin(kind, 1, "source", null, null);
        return new Message("t", "bad".getBytes(UTF_8), QoS.AT_LEAST_ONCE, false, MessageProperties.NONE, origin, 0);
    }

    @Test
    void aMessageWaitsForTheSuccessor() {
        deploy(LENIENT).run();
        publish(sensor, "bad");
        publish(sensor, "{}");
        CompletionStage<Boolean> ofOperator = node.broker.runtime().publish(message(Origin.Kind.ADMIN));
        node.settle();
        assertThat(acks(sensor)).isEmpty();
        assertThat(ofOperator).isNotDone();

        deploy(VALIDATOR);

        assertThat(acks(sensor)).containsExactly(ReasonCode.PAYLOAD_FORMAT_INVALID, ReasonCode.SUCCESS);
        assertThat(ofOperator).isCompletedExceptionally();
        assertThat(reader.messages).hasSize(1);
    }

    @Test
    void aMessageWaitsForEachInterceptorOfTheBundle() {
        List.of(deploy(LENIENT), deploy(VALIDATOR)).forEach(Runnable::run);
        publish(sensor, "bad");
        deploy(LENIENT);
        deploy(VALIDATOR);

        assertThat(acks(sensor)).containsExactly(ReasonCode.PAYLOAD_FORMAT_INVALID);
    }

    @Test
    void messagesAreRefusedAfterTheTimeoutUntilThePluginIsDismissed() {
        hooks.monitor().missingHooks().expect("validator", List.of(PublishInterceptor.class.getName()));
        publish(sensor, "waits");
        TestHooks.timeOut(hooks);
        publish(sensor, "is late");
        hooks.dismiss("validator");
        publish(sensor, "passes");

        assertThat(acks(sensor))
                .containsExactly(
                        ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR,
                        ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR,
                        ReasonCode.SUCCESS);
        assertThat(reader.messages).hasSize(1);
    }

    @Test
    void trafficFlowsWithoutAPluginThatAnOperatorHasStopped() {
        TestHooks.deploy(hooks, PublishInterceptor.class, VALIDATOR, false).run();
        publish(sensor, "bad");

        assertThat(acks(sensor)).containsExactly(ReasonCode.SUCCESS);
    }

    @Test
    void aLateFailureOfTheOldVersionIsNotCountedAndTheNewOneDecides() {
        CompletableFuture<Interception> check = new CompletableFuture<>();
        Runnable update = deploy((_, _) -> Interception.later(check));
        publish(sensor, "bad");
        update.run();
        deploy(VALIDATOR);
        check.completeExceptionally(new NoClassDefFoundError("demo/Rejection"));
        node.settle();

        assertThat(acks(sensor)).containsExactly(ReasonCode.PAYLOAD_FORMAT_INVALID);
        assertThat(hooks.monitor().linkageError("validator", 0)).isEmpty();
        assertThat(hooks.monitor().faults()).allMatch(faults -> faults.errors() == 0);
    }

    @Test
    void aPublisherThatCannotBeRefusedGetsNoAcknowledgement() {
        node.broker.feeds().begin();
        deploy(BROKEN);
        SteppedClient old = new SteppedClient(
                node, 0, new Connect(MqttVersion.V3_1_1, "old", true, 0, null, null, null, PropertySet.NONE));
        node.settle();
        publish(old, "{}");
        CompletionStage<Void> ofBridge =
                node.broker.runtime().publisher("bridge").publish(message(Origin.Kind.BRIDGE));
        node.settle();

        assertThat(acks(old)).isEmpty();
        assertThat(old.isClosed()).isTrue();
        assertThat(ofBridge).isCompletedExceptionally();
        assertThat(reader.messages).isEmpty();
    }

    @Test
    void willsWaitForTheSuccessor() {
        Will will = new Will("t", "bad".getBytes(UTF_8), QoS.AT_MOST_ONCE, false, 0, MessageProperties.NONE);
        SteppedClient dying = new SteppedClient(node, "dying", 0, will);
        deploy(LENIENT).run();
        dying.close(null);
        SteppedClient arriving = new SteppedClient(node, 0);
        arriving.write(new Connect(MqttVersion.V5, "arriving", true, 0, null, null, will, PropertySet.NONE));
        node.settle();
        assertThat(arriving.replies).isEmpty();

        deploy(VALIDATOR);

        assertThat(((ConnAck) arriving.replies.getFirst()).reason()).isEqualTo(ReasonCode.SUCCESS);
        assertThat(reader.messages).isEmpty();
    }

    @Test
    void aSubscriptionWaitsForTheSuccessor() {
        FilterInterceptor alias = (_, filter) -> filter.replace("alias", "t");
        TestHooks.deploy(hooks, FilterInterceptor.class, alias, true).run();
        SteppedClient late = new SteppedClient(node, "late", 0).subscribe(List.of("alias"));
        TestHooks.deploy(hooks, FilterInterceptor.class, alias, true);
        node.settle();
        publish(sensor, "{}");

        assertThat(late.messages).hasSize(1);
    }

    @Test
    void aDeliveryWaitsForTheSuccessor() {
        DeliveryInterceptor censor = (_, message) -> Optional.of(message).filter(_ -> message.payload()[0] == '{');
        TestHooks.deploy(hooks, DeliveryInterceptor.class, censor, true).run();
        publish(sensor, "secret");
        publish(sensor, "{}");
        assertThat(reader.messages).isEmpty();

        TestHooks.deploy(hooks, DeliveryInterceptor.class, censor, true);
        node.elapse(100);
        node.settle();

        assertThat(reader.messages).hasSize(1);
    }
}
