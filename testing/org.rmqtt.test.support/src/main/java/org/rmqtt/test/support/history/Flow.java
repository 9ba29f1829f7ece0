package org.rmqtt.test.support.history;

import org.rmqtt.test.support.history.ClientHistory.Publication;

/** Messages that must arrive in order. {@code connection} is the publisher's, or -1 for all of them. */
record Flow(String publisher, int connection, String topic, int qos) {
    static Flow ofConnection(Publication sent) {
        return new Flow(
                sent.publisher(),
                sent.connection(),
                sent.message().topic(),
                sent.message().qos());
    }

    static Flow ofSession(Publication sent) {
        return new Flow(
                sent.publisher(), -1, sent.message().topic(), sent.message().qos());
    }
}
