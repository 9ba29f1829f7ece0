package org.rmqtt.core.broker;

import java.util.function.Consumer;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.core.journal.Passage;
import org.rmqtt.core.log.WillPublisher;
import org.rmqtt.core.recovery.PersistentClients;
import org.rmqtt.core.session.SessionWills;
import org.rmqtt.state.Obligation;

/** Publishes the wills of a session so that what the journal has of one gives way to the records of those who get it. */
record PersistentWills(SessionWills wills, PersistentClients clients, Passage passage) implements WillPublisher {
    @Override
    public SessionLoop loop() {
        return wills.loop();
    }

    @Override
    public void authorize(Obligation will, Consumer<Boolean> isAllowed) {
        wills.authorize(will, isAllowed);
    }

    @Override
    public void publish(Obligation will, Runnable whenAccepted) {
        if (!clients.hasWill(will)) {
            wills.publish(will, clients.messageNumberOf(will), whenAccepted);
        } else if (passage.enter(() -> loop().execute(() -> publish(will, whenAccepted)))) {
            wills.publish(will, clients.messageNumberOf(will), () -> {
                clients.dropWill(will);
                passage.leave();
                whenAccepted.run();
            });
        }
    }
}
