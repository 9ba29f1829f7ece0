package org.rmqtt.itest.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.itest.access.Logins.NOT_AUTHORIZED;
import static org.rmqtt.itest.access.Logins.code;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.BrokerPool;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Peer;

/** A client that uses the client id of another user. */
@Tag("long")
class SessionOwnerIT {
    private static final String RULES = """
            rules = [
                ['allow', {user = 'alice', password = 'pw'}, 'connect'],
                ['allow', {user = 'bob', password = 'pw'}, 'connect'],
                ['deny', {user = 'bob'}, 'subscribe', ['private/#']],
                ['allow', 'all'],
            ]""";

    @TempDir
    Path directory;

    private BrokerProcess.Builder setup() {
        return BrokerProcess.in(directory).plugin("rmqtt-acl", RULES);
    }

    private static Peer resume(BrokerProcess broker, String user) throws IOException {
        return Peer.of(5, "device").credentials(user, "pw").resume().connect(broker.port());
    }

    private static void leaveMessagesForAlice(BrokerProcess broker, String filter) throws IOException {
        try (Peer alice = resume(broker, "alice");
                Peer sender = Peer.of(5, "sender").connect(broker.port())) {
            alice.subscribe(filter, 1);
            alice.disconnect();
            sender.publish("p2p/device/letter", 1, "direct");
            sender.publish(filter, 1, "subscribed");
        }
    }

    @Test
    void whoMayNotHaveTheSubscriptionsIsRefused() throws Exception {
        try (BrokerProcess broker =
                BrokerPool.broker().plugin("rmqtt-acl", RULES).borrow()) {
            leaveMessagesForAlice(broker, "private/a");
            assertThat(code(broker.port(), Peer.of(5, "device").credentials("bob", "pw")))
                    .isEqualTo(NOT_AUTHORIZED);
            try (Peer alice = resume(broker, "alice")) {
                assertThat(alice.take().text()).isEqualTo("subscribed");
            }
        }
    }

    @Test
    void aRotatedUserNameResumesTheSession() throws Exception {
        try (BrokerProcess broker = setup().start()) {
            leaveMessagesForAlice(broker, "public/a");
            try (Peer bob = resume(broker, "bob")) {
                assertThat(bob.sessionPresent()).isTrue();
                assertThat(bob.take().text()).isEqualTo("subscribed");
                bob.expectNothing();
                bob.unsubscribe("public/a");
            }
        }
        try (BrokerProcess broker = setup().start();
                Peer alice = resume(broker, "alice")) {
            assertThat(alice.sessionPresent()).as("her subscription is gone").isFalse();
        }
    }

    @Test
    void aListenerCanRefuseTheTakeover() throws Exception {
        BrokerProcess.Builder refusing =
                setup().plugin("rmqtt-p2p-messaging", "").key("listener.tcp.external.session_takeover", "'refuse'");
        try (BrokerProcess broker = refusing.start()) {
            leaveMessagesForAlice(broker, "public/a");
        }
        try (BrokerProcess broker = refusing.start()) {
            assertThat(code(
                            broker.port(),
                            Peer.of(5, "device").credentials("bob", "pw").resume()))
                    .isEqualTo(NOT_AUTHORIZED);
            try (Peer alice = resume(broker, "alice")) {
                assertThat(List.of(alice.take().text(), alice.take().text())).containsExactly("direct", "subscribed");
                assertThat(code(broker.port(), Peer.of(5, "device").credentials("bob", "pw")))
                        .as("with Clean Start")
                        .isEqualTo(NOT_AUTHORIZED);
                assertThat(code(broker.port(), Peer.of(5, "device")))
                        .as("anonymous")
                        .isEqualTo(NOT_AUTHORIZED);
                alice.ping();
            }
        }
    }
}
