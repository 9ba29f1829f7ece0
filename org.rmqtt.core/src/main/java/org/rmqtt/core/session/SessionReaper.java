package org.rmqtt.core.session;

import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.core.env.Environment;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.StateObserver;

/**
 * Ends the sessions of this node that the shared state no longer knows here: nobody sends a kick, it follows from the
 * difference. Called by the applier; each session is ended on its own loop.
 */
public final class SessionReaper implements StateObserver {
    private final Environment env;
    private final SessionRegistry registry;

    /** Watches the sessions of a registry. */
    public SessionReaper(Environment env, SessionRegistry registry) {
        this.env = env;
        this.registry = registry;
    }

    @Override
    public void removed(ClientRecord client, Removal why) {
        switch (why) {
            case CLEAN_START -> end(client, ReasonCode.SESSION_TAKEN_OVER, "the session was replaced by a clean start");
            case TERMINATED -> end(client, ReasonCode.ADMINISTRATIVE_ACTION, "an operator ended the session");
            case LOST -> {
                // its owner is gone, so every node records it
                registry.drops().addUncounted(client.clientId(), DropCause.STORAGE_FAILURE, env.currentTimeMillis());
                end(
                        client,
                        ReasonCode.ADMINISTRATIVE_ACTION,
                        "an operator abandoned the session",
                        DropCause.STORAGE_FAILURE);
            }
            case EXPIRED -> end(client, ReasonCode.SUCCESS, "the session expired", DropCause.SESSION_EXPIRED);
            case EVICTED ->
                end(client, ReasonCode.SUCCESS, "the session was evicted from a full store", DropCause.SESSION_EVICTED);
            case DISCONNECTED -> end(client, ReasonCode.SUCCESS, "the connection ended");
            case NODE_LEFT -> {
                // this node goes on with its sessions in a log of its own
            }
        }
    }

    /** Disconnects a subscriber that has missed acknowledged messages, since MQTT has no other way to tell it. */
    public void missedMessages(ClientRecord client) {
        end(client, ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR, "messages were missed while the node was declared down");
    }

    /** Ends a session unless a later claim has got it meanwhile. */
    private void end(ClientRecord client, ReasonCode reason, String why) {
        end(client, reason, why, DropCause.ofEnd(reason));
    }

    private void end(ClientRecord client, ReasonCode reason, String why, DropCause cause) {
        Session session = registry.get(client.clientId());
        if (session == null) {
            return;
        }
        long epoch = client.epoch();
        Runnable end = () -> {
            if (session.epoch() <= epoch) {
                session.end(reason, why, cause);
            }
        };
        SessionLoop loop = session.loop();
        if (reason == ReasonCode.SESSION_TAKEN_OVER) {
            if (session.epoch() <= epoch) {
                session.residence().markReplaced();
            }
            // a DISCONNECT that has come discards the will, even if nobody has read it yet
            loop.execute(() -> loop.afterInput(end));
        } else {
            loop.execute(end);
        }
    }
}
