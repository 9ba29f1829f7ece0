package org.rmqtt.bridge.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.channels.SocketChannel;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.bridge.settings.MqttServers;

class ServerListTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "a:1, b | a:1 b",
                "tls://a:1,tls://[::1]:2 | tls://a:1 tls://[::1]:2",
                "wss://a/mqtt?x=1,2 | wss://a/mqtt?x=1,2",
                "wss://a/mqtt?x=1,2,WSS://b/mqtt | wss://a/mqtt?x=1,2 WSS://b/mqtt"
            })
    void commasSeparateServersExceptInAPath(String list, String servers) {
        assertThat(MqttServers.isValid(list)).isTrue();
        assertThat(MqttServers.split(list)).containsExactly(servers.split(" ", -1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a,", ",tcp://a", "a,,b", "a, http://b", "a, tcp://user@b", "a b"})
    void everyServerMustBeValid(String list) {
        assertThat(MqttServers.isValid(list)).isFalse();
    }

    @Test
    void itStaysWithAServerUntilAnAttemptFails() throws Exception {
        try (ServerSocket one = listen();
                ServerSocket other = listen();
                SocketChannel refusing = refusing()) {
            String list = "server=127.0.0.1:%d, 127.0.0.1:%d, 127.0.0.1:%d"
                    .formatted(refusing.socket().getLocalPort(), one.getLocalPort(), other.getLocalPort());
            ServerList servers = new ServerList(new SimulatedUplink(1000, 10, list).driver.site);

            assertThat(connect(servers)).isEqualTo(one.getLocalPort());
            assertThat(connect(servers)).as("in the same attempt").isEqualTo(one.getLocalPort());
            servers.endAttempt();
            assertThat(connect(servers)).isEqualTo(other.getLocalPort());
            servers.succeeded();
            servers.endAttempt();
            assertThat(connect(servers)).isEqualTo(other.getLocalPort());
            servers.endAttempt();
            assertThat(connect(servers)).isEqualTo(one.getLocalPort());
        }
    }

    @Test
    void aFailureNamesEachServerWithItsError() throws Exception {
        try (ServerSocket listening = listen();
                SocketChannel refusing = refusing()) {
            String first = "127.0.0.1:" + refusing.socket().getLocalPort();
            String second = "127.0.0.1:" + listening.getLocalPort();
            ServerList servers = servers(first + ", ws://" + second + "/mqtt?token=secret");

            connect(servers);
            assertThat(servers.describe(new IOException("not authorized")))
                    .isEqualTo(first + ": connection refused; " + second + ": not authorized");
            servers.succeeded();
            assertThat(servers.describe(new IOException("lost"))).isEqualTo(second + ": lost");
            servers.endAttempt();
            assertThat(servers.describe(new IOException("no quorum"))).isEqualTo("no quorum");
        }
    }

    @Test
    void serversThatRefuseAreNamedOnlyInAList() throws Exception {
        try (SocketChannel one = refusing();
                SocketChannel other = refusing()) {
            String first = "127.0.0.1:" + one.socket().getLocalPort();
            String second = "127.0.0.1:" + other.socket().getLocalPort();
            ServerList both = servers(first + ", " + second);
            ServerList single = servers(first);

            assertThat(both.describe(catchThrowable(() -> connect(both))))
                    .isEqualTo(first + ": connection refused; " + second + ": connection refused");
            assertThat(single.describe(catchThrowable(() -> connect(single)))).isEqualTo("connection refused");
        }
    }

    private static ServerList servers(String list) {
        return new ServerList(new SimulatedUplink(1000, 10, "server=" + list).driver.site);
    }

    private static SocketChannel refusing() throws IOException {
        return SocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    }

    private static ServerSocket listen() throws IOException {
        return new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
    }

    private static int connect(ServerList servers) throws IOException, InterruptedException {
        try (SocketChannel channel = servers.connect()) {
            return channel.socket().getPort();
        }
    }
}
