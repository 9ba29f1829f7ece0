package org.rmqtt.core.plugin;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.plugin.Interception;
import org.rmqtt.api.plugin.PublishInterceptor;

/** Calls one publish interceptor, so that no message passes it while it is being replaced, or if it fails. Any thread. */
public final class PublishInterception {
    /** The message could not be checked. Unlike a plug-in's own refusal, it says nothing about the message. */
    public static final Interception.Refuse FAILED = new Interception.Refuse(
            ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR, "a plug-in failed to check the message", false);

    private PublishInterception() {}

    /** Whether an answer is {@link #FAILED}. */
    @SuppressWarnings("ReferenceEquality") // a plug-in may return an equal refusal
    public static boolean hasFailed(Interception answer) {
        return answer == FAILED;
    }

    /** Whether messages of a topic have to go through an interceptor, or wait for it. */
    static boolean concerns(Guarded<PublishInterceptor> interceptor, String topic) {
        Replacement<PublishInterceptor> replacement = interceptor.replacement();
        return (replacement != null && !replacement.isShipped())
                || interceptor.call(plugin -> plugin.concerns(topic), true);
    }

    /**
     * Asks an interceptor. For an {@link Interception.Later}, the caller continues with {@link #await}.
     *
     * @param interceptor a result of {@link Guarded#current}
     */
    public static Interception ask(
            Guarded<PublishInterceptor> interceptor, String topic, Function<PublishInterceptor, Interception> call) {
        Replacement<PublishInterceptor> replacement = interceptor.replacement();
        if (replacement == null) {
            Interception answer = interceptor.call(call, FAILED);
            if (!hasFailed(answer) || interceptor.replacement() == null) {
                return answer;
            }
            // it was unregistered during the call
            return ask(interceptor, topic, call);
        }
        if (!concerns(interceptor, topic)) {
            return Interception.PROCEED;
        }
        return replacement.timedOut().isDone() && interceptor.isMissing()
                ? FAILED
                : Interception.later(new Wait(replacement.timedOut()));
    }

    /** Completes when the interceptor is replaced or has timed out. The caller then {@linkplain #isToRepeat asks again}. */
    private static final class Wait extends CompletableFuture<Interception> {
        Wait(CompletableFuture<Boolean> timedOut) {
            var unused = timedOut.thenRun(() -> complete(FAILED));
        }
    }

    /** Awaits an answer. The future never fails. The wait for a successor has its own timeout, and is no fault of the plug-in. */
    public static CompletableFuture<Interception> await(
            Guarded<PublishInterceptor> interceptor, Interception.Later later, long deadline) {
        return later.stage() instanceof Wait wait
                ? wait
                : interceptor.await(later.stage(), deadline, HookResults::interception, FAILED);
    }

    /** Whether an awaited answer has failed because the interceptor is gone, so that its successor has to be asked. */
    public static boolean isToRepeat(Guarded<PublishInterceptor> interceptor, Interception answer) {
        return hasFailed(answer) && interceptor.replacement() != null;
    }
}
