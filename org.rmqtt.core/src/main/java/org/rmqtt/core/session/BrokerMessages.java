package org.rmqtt.core.session;

import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.function.Consumer;
import org.rmqtt.api.connection.ConnectionInfo;
import org.rmqtt.api.connection.ConnectionPolicy;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.api.plugin.Interception;
import org.rmqtt.api.plugin.PublishInterceptor;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.core.delivery.DelayedMessages;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.plugin.Guarded;
import org.rmqtt.core.plugin.HookResults;
import org.rmqtt.core.plugin.PublishInterception;

/** The steps that a PUBLISH goes through, for messages that come without one: wills, and those of operators and {@code $SYS}. */
public final class BrokerMessages {
    private static final InetSocketAddress NOWHERE = new InetSocketAddress("0.0.0.0", 0);
    private static final ConnectionInfo NO_CONNECTION =
            new ConnectionInfo(ConnectionInfo.INNER, NOWHERE, NOWHERE, null, ConnectionPolicy.DEFAULT);

    private BrokerMessages() {}

    /** What hooks see of a client that has had no connection to this process. */
    public static ClientInfo unconnected(String clientId, boolean superuser) {
        return new ClientInfo(clientId, null, MqttVersion.V5, superuser, NO_CONNECTION);
    }

    /**
     * Runs the publish interceptors. The topic stays, because {@link PublishInterceptor#topicOf} has decided it.
     *
     * @param accepted gets the message as the interceptors have left it, on the loop
     * @param rejected gets the reason instead, on the loop
     */
    public static void intercept(
            LoopContext context,
            ClientInfo client,
            Message message,
            Consumer<Message> accepted,
            Consumer<String> rejected) {
        new Chain(
                        context,
                        client,
                        context.services().hooks().publishInterceptors().all(),
                        accepted,
                        rejected)
                .ask(0, message);
    }

    private record Chain(
            LoopContext context,
            ClientInfo client,
            Guarded<PublishInterceptor>[] interceptors,
            Consumer<Message> accepted,
            Consumer<String> rejected) {
        void ask(int index, Message message) {
            if (index == interceptors.length) {
                accepted.accept(message);
                return;
            }
            Guarded<PublishInterceptor> asked = interceptors[index].current();
            if (asked == null) {
                ask(index + 1, message);
                return;
            }
            Interception answer = PublishInterception.ask(
                    asked,
                    message.topic(),
                    each -> each.concerns(message.topic())
                            ? HookResults.interception(each.onPublish(client, message))
                            : Interception.PROCEED);
            settle(index, asked, message, answer, asked.deadline());
        }

        private void settle(
                int index, Guarded<PublishInterceptor> asked, Message message, Interception answer, long deadline) {
            switch (answer) {
                case Interception.Refuse refusal -> {
                    context.counters().add(Counter.DROPPED_REFUSED);
                    rejected.accept(Objects.requireNonNullElse(
                            refusal.reasonString(), refusal.reason().text()));
                }
                case Interception.Replace replacement ->
                    ask(
                            index + 1,
                            replacement.message().withTopic(message.topic()).withNumber(message.number()));
                case Interception.Later later ->
                    PublishInterception.await(asked, later, deadline)
                            .thenAccept(value -> context.loop().execute(() -> {
                                if (PublishInterception.isToRepeat(asked, value)) {
                                    ask(index, message);
                                } else {
                                    settle(index, asked, message, value, deadline);
                                }
                            }));
                case Interception.Proceed _ -> ask(index + 1, message);
            }
        }
    }

    /**
     * Holds a message back as {@link DelayedMessages#add} does, and counts the outcome.
     *
     * @param whenDurable run on the loop if the message waits, once it would survive this node's crash
     */
    public static DelayedMessages.Outcome delay(
            LoopContext context, Message message, long seconds, Runnable withIt, Runnable whenDurable) {
        Runnable whenStored = () -> context.loop()
                .execute(() -> context.delivery().persistence().journal().whenKept(whenDurable));
        DelayedMessages.Outcome outcome = context.services().delayed().add(message, seconds, withIt, whenStored);
        if (outcome != DelayedMessages.Outcome.PUBLISH_NOW) {
            context.counters()
                    .add(outcome == DelayedMessages.Outcome.WAITS ? Counter.DELAYED : Counter.DELAYED_REFUSED);
        }
        return outcome;
    }
}
