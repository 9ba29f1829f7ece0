package org.rmqtt.transport.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.rmqtt.api.connection.AddressFamily;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.transport.codec.Bytes;
import org.rmqtt.transport.fixture.TestLoops;

class BindAddressTest {
    private static final String MECHANISMS = "org.rmqtt.transport.fixture.TestLoops#mechanisms";
    private static final byte[] CONNACK = Bytes.packet(0x20, 0, 0, 0);

    @TempDir
    Path directory;

    /** The mechanisms of this platform, each with whether the platform has IPv6. */
    static Stream<Arguments> platforms() throws IOException {
        boolean hasIpv6 = NetworkInterface.getByInetAddress(InetAddress.getAllByName("::1")[0]) != null;
        return TestLoops.mechanisms().stream().map(mechanism -> Arguments.of(mechanism, hasIpv6));
    }

    private static void connect(String host, int port) throws IOException {
        try (Socket socket = new Socket(host, port)) {
            socket.setSoTimeout(30_000);
            socket.getOutputStream().write(Bytes.connect(MqttVersion.V5));
            if (socket.getInputStream().read() != CONNACK[0]) {
                throw new IOException("no CONNACK");
            }
        }
    }

    static SocketChannel connect(Path file) throws IOException {
        SocketChannel socket = SocketChannel.open(UnixDomainSocketAddress.of(file));
        exchange(socket, Bytes.connect(MqttVersion.V5), CONNACK);
        return socket;
    }

    private static void exchange(SocketChannel socket, byte[] request, byte[] response) throws IOException {
        socket.write(ByteBuffer.wrap(request));
        assertThat(Channels.newInputStream(socket).readNBytes(response.length)).isEqualTo(response);
    }

    @ParameterizedTest
    @CsvSource({
        "::, 0.0.0.0:1883",
        "10.0.0.1, 10.0.0.1:1883",
        "::1, [::1]:1883",
        "fd00::, [fd00::]:1883",
        "fd00:0:0:10::5, [fd00:0:0:10::5]:1883",
        "1:0:0:2:0:0:3:4, [1::2:0:0:3:4]:1883"
    })
    void anAddressHasItsShortestForm(String host, String expected) {
        assertThat(new BindAddress.Ip(new InetSocketAddress(host, 1883), AddressFamily.ANY).text())
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @MethodSource("platforms")
    void aWildcardAcceptsTheIpVersionsThatItReports(String mechanism, boolean hasIpv6) throws Exception {
        // the dual-stack socket finds a port that is free in both versions
        try (Listening server = new Listening(new TestLoops(mechanism, 1), "addr", "0.0.0.0:0")) {
            int port = server.listener.boundAddress().getPort();
            connect("127.0.0.1", port);
            if (hasIpv6) {
                assertThat(server.listener.addressDescription()).isEqualTo("0.0.0.0:" + port + " (IPv4 and IPv6)");
                connect("::1", port);

                server.listener.modify(Listening.settings("addr", "[::]:" + port, "address_family", "ipv6"));
                assertThat(server.listener.addressDescription()).isEqualTo("[::]:" + port + " (IPv6 only)");
                connect("::1", port);
                assertThatIOException().isThrownBy(() -> connect("127.0.0.1", port));
            }

            server.listener.modify(Listening.settings("addr", "0.0.0.0:" + port, "address_family", "ipv4"));
            assertThat(server.listener.addressDescription()).isEqualTo("0.0.0.0:" + port + " (IPv4 only)");
            connect("127.0.0.1", port);
            assertThatIOException().isThrownBy(() -> connect("::1", port));

            if (hasIpv6 && mechanism.equals("epoll")) {
                assertThatIpv6CanHaveItsOwnListener(server, port);
            }
        }
    }

    @Test
    void aPortCanBeBoundAgainWhileTheLoopIsBusy() throws Exception {
        TestLoops loops = new TestLoops("nio", 1);
        AtomicBoolean isBusy = new AtomicBoolean(true);
        try (Listening server = new Listening(loops, "addr", "0.0.0.0:0")) {
            int port = server.listener.boundAddress().getPort();
            keepBusy(loops.all().get(0), isBusy);
            try {
                server.listener.modify(Listening.settings("addr", "0.0.0.0:" + port, "address_family", "ipv4"));
            } finally {
                isBusy.set(false);
            }

            assertThat(server.listener.addressDescription()).isEqualTo("0.0.0.0:" + port + " (IPv4 only)");
            connect("127.0.0.1", port);
        }
    }

    /** A loop that always has a task selects only when its turn has lasted too long. */
    private static void keepBusy(SessionLoop loop, AtomicBoolean isBusy) {
        if (isBusy.get()) {
            loop.execute(() -> keepBusy(loop, isBusy));
        }
    }

    private static void assertThatIpv6CanHaveItsOwnListener(Listening four, int port) throws Exception {
        long before = four.listener.accepted();
        try (Listening six = new Listening("addr", "[::]:" + port, "address_family", "ipv6")) {
            connect("127.0.0.1", port);
            connect("::1", port);

            assertThat(four.listener.accepted()).isEqualTo(before + 1);
            assertThat(six.listener.accepted()).isOne();
        }
    }

    @Test
    void anAddressOfTheOtherFamilyIsRefused() {
        assertThatThrownBy(() -> Listening.settings("address_family", "ipv6"))
                .hasMessageContaining("it must match address_family = ipv6");
    }

    @ParameterizedTest
    @MethodSource(MECHANISMS)
    @DisabledOnOs(OS.WINDOWS)
    void aUnixSocketReplacesAStaleOneAndMovesWithoutLosingClients(String mechanism) throws Exception {
        Path first = directory.resolve("a");
        Path second = directory.resolve("b");
        try (ServerSocketChannel killed = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            killed.bind(UnixDomainSocketAddress.of(first));
        }
        try (Listening server = new Listening(new TestLoops(mechanism, 2), "addr", "unix:" + first);
                SocketChannel client = connect(first)) {
            assertThat(server.listener.address()).isEqualTo("unix:" + first);
            assertThat(server.gate.take().connection().info().remoteText()).isEqualTo("127.0.0.1:0");

            server.listener.modify(Listening.settings("addr", "unix:" + first, "socket_permissions", "rw-rw----"));
            assertThat(Files.getPosixFilePermissions(first)).isEqualTo(PosixFilePermissions.fromString("rw-rw----"));
            connect(first).close();

            server.listener.modify(Listening.settings("addr", "unix:" + second));
            assertThat(first).doesNotExist();
            connect(second).close();
            exchange(client, Bytes.packet(0xC0), Bytes.packet(0xD0));
        }
        assertThat(second).doesNotExist();
    }

    @ParameterizedTest
    @MethodSource(MECHANISMS)
    @DisabledOnOs(OS.WINDOWS)
    void aUnixSocketReplacesNoFileAndNoLiveSocket(String mechanism) throws Exception {
        Path file = Files.writeString(directory.resolve("file"), "data");
        Path live = directory.resolve("live");
        try (Listening owner = new Listening("addr", "unix:" + live)) {
            assertThatThrownBy(() -> new Listening(new TestLoops(mechanism, 1), "addr", "unix:" + live))
                    .hasMessageContaining("Address already in use");
            assertThatThrownBy(() -> owner.listener.modify(Listening.settings("addr", "unix:" + file)))
                    .hasMessageContaining("not a socket");

            assertThat(file).hasContent("data");
            connect(live).close();
        }
    }
}
