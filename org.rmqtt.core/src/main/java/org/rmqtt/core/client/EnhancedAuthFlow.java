package org.rmqtt.core.client;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.rmqtt.api.connection.Connection;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.packet.Auth;
import org.rmqtt.api.packet.Property;
import org.rmqtt.api.packet.PropertySet;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.EnhancedAuthenticator;
import org.rmqtt.core.plugin.Guarded;
import org.rmqtt.core.plugin.HookResults;

/** Enhanced authentication and re-authentication, MQTT 5.0 section 4.12. Confined to the connection's loop. */
final class EnhancedAuthFlow {
    private static final EnhancedAuthenticator.Step FAILED =
            new EnhancedAuthenticator.Step(ReasonCode.SERVER_UNAVAILABLE, null);

    private final ClientConnection client;
    private final Connection connection;
    private final ClientInfo info;
    private final String method;
    private Runnable onAllowed;
    private Consumer<Refusal> onRefused;
    private Guarded<EnhancedAuthenticator.Exchange> exchange;
    private byte[] finalData;
    private boolean isConnected;

    private EnhancedAuthFlow(
            ClientConnection client, ClientInfo info, String method, Runnable onAllowed, Consumer<Refusal> onRefused) {
        this.client = client;
        this.connection = client.connection();
        this.info = info;
        this.method = method;
        this.onAllowed = onAllowed;
        this.onRefused = onRefused;
    }

    /** The flow for a CONNECT, or null if the method is unknown and the client has been refused [MQTT5-4.12.0-1]. */
    static EnhancedAuthFlow forConnect(
            ClientConnection client, ClientInfo info, String method, Runnable onAllowed, Consumer<Refusal> onRefused) {
        if (client.context().services().hooks().enhanced(method) == null) {
            onRefused.accept(
                    new Refusal(ReasonCode.BAD_AUTHENTICATION_METHOD, "unknown authentication method " + method));
            return null;
        }
        return new EnhancedAuthFlow(client, info, method, onAllowed, onRefused);
    }

    String method() {
        return method;
    }

    /** The Authentication Data that goes with the success, or null. */
    byte[] finalData() {
        return finalData;
    }

    boolean isRunning() {
        return exchange != null;
    }

    void begin(byte[] data) {
        Guarded<EnhancedAuthenticator> authenticator =
                client.context().services().hooks().enhanced(method);
        if (authenticator == null) {
            refuse(
                    ReasonCode.BAD_AUTHENTICATION_METHOD,
                    "the authentication method " + method + " is no longer available");
            return;
        }
        exchange = authenticator.callOrNull(plugin -> authenticator.with(Objects.requireNonNull(plugin.begin(info))));
        if (exchange == null) {
            onStep(FAILED);
        } else {
            ask(data);
        }
    }

    void onAuth(Auth auth) {
        if (!method.equals(auth.properties().string(Property.AUTHENTICATION_METHOD))) {
            refuse(ReasonCode.PROTOCOL_ERROR, "AUTH and CONNECT use different authentication methods [MQTT5-4.12.0-5]");
        } else if (auth.reason() == ReasonCode.REAUTHENTICATE) {
            reauthenticate(auth);
        } else if (exchange == null || auth.reason() != ReasonCode.CONTINUE_AUTHENTICATION) {
            refuse(ReasonCode.PROTOCOL_ERROR, "unexpected AUTH with reason " + auth.reason());
        } else {
            pause();
            ask(auth.properties().binary(Property.AUTHENTICATION_DATA));
        }
    }

    /** A connected client proves again who it is; if it fails it is disconnected [MQTT5-4.12.1-2]. */
    private void reauthenticate(Auth auth) {
        onAllowed = () -> {
            connection.send(new Auth(ReasonCode.SUCCESS, properties(finalData)));
            resume();
        };
        pause();
        begin(auth.properties().binary(Property.AUTHENTICATION_DATA));
    }

    /** From now on a refusal ends a connection that has had its CONNACK. */
    void connected() {
        isConnected = true;
        onRefused = refusal -> client.disconnects().disconnect(refusal.reason(), refusal.detail());
    }

    private void pause() {
        if (isConnected) {
            client.hold(Hold.ANSWER);
        } else {
            connection.pauseReading();
        }
    }

    private void resume() {
        if (isConnected) {
            client.release(Hold.ANSWER);
        } else {
            connection.resumeReading();
        }
    }

    private void ask(byte[] data) {
        CompletionStage<EnhancedAuthenticator.Step> stage =
                exchange.call(plugin -> plugin.next(data), CompletableFuture.completedFuture(FAILED));
        PluginAnswers.on(
                connection.loop(), exchange.await(stage, exchange.deadline(), HookResults::step, FAILED), this::onStep);
    }

    private void onStep(EnhancedAuthenticator.Step step) {
        if (!client.isOpen()) {
            return;
        }
        if (step.outcome() == ReasonCode.CONTINUE_AUTHENTICATION) {
            connection.send(new Auth(ReasonCode.CONTINUE_AUTHENTICATION, properties(step.data())));
            resume();
        } else if (step == FAILED) {
            refuse(step.outcome(), "authentication is not available");
        } else if (step.outcome().isError()) {
            refuse(step.outcome(), "the authentication method refused the client");
        } else {
            exchange = null;
            finalData = step.data();
            onAllowed.run();
        }
    }

    private PropertySet properties(byte[] data) {
        return PropertySet.builder()
                .set(Property.AUTHENTICATION_METHOD, method)
                .set(Property.AUTHENTICATION_DATA, data)
                .build();
    }

    private void refuse(ReasonCode reason, String detail) {
        exchange = null;
        onRefused.accept(new Refusal(reason, detail));
    }
}
