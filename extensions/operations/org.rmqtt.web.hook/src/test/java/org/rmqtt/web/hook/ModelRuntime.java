package org.rmqtt.web.hook;

import java.lang.reflect.Proxy;
import org.rmqtt.api.broker.BrokerRuntime;

/** A broker that does nothing, for settings without a rule for {@code message_publish}. */
final class ModelRuntime {
    private ModelRuntime() {}

    static MessageQueues noQueues() {
        BrokerRuntime runtime = (BrokerRuntime) Proxy.newProxyInstance(
                BrokerRuntime.class.getClassLoader(),
                new Class<?>[] {BrokerRuntime.class},
                (proxy, method, arguments) -> null);
        return new MessageQueues(runtime, control -> () -> {});
    }
}
