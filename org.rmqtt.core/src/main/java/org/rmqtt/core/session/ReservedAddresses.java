package org.rmqtt.core.session;

import java.util.Objects;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.plugin.Interception;
import org.rmqtt.api.plugin.PublishInterceptor;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.tenant.Tenant;
import org.rmqtt.core.plugin.Guarded;
import org.rmqtt.core.plugin.HookResults;
import org.rmqtt.core.plugin.Hooks;
import org.rmqtt.core.plugin.PublishInterception;
import org.rmqtt.core.topic.DirectTopics;

/**
 * Keeps a message for one receiver from appearing under a reserved topic. Interceptors and bridges guard topics that start with {@code $},
 * but they have seen only the whole topic, such as {@code p2p/host/$SYS/x}.
 */
public final class ReservedAddresses {
    private static final Interception.Refuse RESERVED =
            new Interception.Refuse(ReasonCode.NOT_AUTHORIZED, "the receiver's topic is reserved", false);

    private ReservedAddresses() {}

    /**
     * Why a message must not be routed; null if it may. Call it on the publisher's loop.
     *
     * @param publisher as hooks see it
     * @param routed the result of {@link Hooks#addressed}
     */
    public static Interception.@Nullable Refuse refusal(Hooks hooks, ClientInfo publisher, Message routed) {
        if (!DirectTopics.is(routed.topic()) || DirectTopics.isAppended(routed.topic())) {
            return null;
        }
        Message mounted = DirectTopics.shown(routed);
        Tenant tenant = Tenant.of(mounted.topic());
        Message seen = tenant == null ? mounted : Objects.requireNonNullElse(tenant.local(mounted), mounted);
        if (!seen.topic().startsWith("$")) {
            return null;
        }
        // no access rule applies to republished and bridged messages, whose topics may come from a payload
        Origin.Kind origin = seen.origin().kind();
        if (origin == Origin.Kind.SYSTEM
                || (origin == Origin.Kind.BRIDGE && seen.topic().startsWith("$SYS/"))) {
            return RESERVED;
        }
        for (Guarded<PublishInterceptor> each : hooks.publishInterceptors().all()) {
            Interception answer = PublishInterception.ask(
                    each,
                    seen.topic(),
                    interceptor -> interceptor.concerns(seen.topic())
                            ? HookResults.interception(interceptor.onPublish(publisher, seen))
                            : Interception.PROCEED);
            switch (answer) {
                case Interception.Proceed _, Interception.Replace _ -> {}
                case Interception.Refuse refusal -> {
                    return refusal;
                }
                case Interception.Later _ -> {
                    return hooks.publishInterceptors().hasMissing() ? PublishInterception.FAILED : RESERVED;
                }
            }
        }
        return null;
    }
}
