package org.rmqtt.transport.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.DatagramPacket;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.security.Network;
import org.rmqtt.api.throttle.ThrottleReporter;

class HandshakePacerTest {
    private final Deque<Runnable> turns = new ArrayDeque<>();
    private final HandshakePacer pacer = new HandshakePacer(turns::add, steps -> false, ThrottleReporter.NONE);

    private static InetSocketAddress address(int host, int port) {
        return new InetSocketAddress(Network.parse("127.0.0." + host).address(), port);
    }

    private EmbeddedChannel hello(int host, int port) {
        EmbeddedChannel channel = new EmbeddedChannel(new PacedTlsInput(pacer, address(host, port), () -> {}));
        channel.writeInbound(Unpooled.wrappedBuffer(new byte[] {0x16}));
        return channel;
    }

    private List<EmbeddedChannel> flood() {
        return IntStream.range(0, 100).mapToObj(port -> hello(1, port)).toList();
    }

    @Test
    void aTlsFloodGetsAFewStepsPerTurnAndDelaysAnotherAddressByOneTurn() {
        List<EmbeddedChannel> flood = flood();
        EmbeddedChannel other = hello(2, 1);
        turns.remove().run();
        assertThat(other.inboundMessages()).hasSize(1);
        assertThat(flood)
                .filteredOn(each -> !each.inboundMessages().isEmpty())
                .hasSize(2 * HandshakePacer.STEPS_PER_TURN - 1);
    }

    @Test
    void clientsThatHaveLeftTakeNoStep() {
        flood().forEach(EmbeddedChannel::finishAndReleaseAll);
        EmbeddedChannel next = hello(1, 1000);
        turns.remove().run();
        assertThat(next.inboundMessages()).hasSize(1);
    }

    @Test
    void establishedQuicConnectionsPassAFloodOfInitialPackets() {
        EmbeddedChannel socket = new EmbeddedChannel(new PacedQuicInput(loop -> pacer, client -> {}));
        for (int port = 0; port <= 100; port++) {
            byte header = (byte) (port < 100 ? 0xC0 : 0x40);
            socket.writeInbound(
                    new DatagramPacket(Unpooled.wrappedBuffer(new byte[] {header}), address(9, 1), address(1, port)));
        }
        assertThat(socket.inboundMessages())
                .extracting(datagram -> ((DatagramPacket) datagram).sender().getPort())
                .containsExactly(0, 1, 2, 3, 100);
    }

    @Test
    void aFleetBehindOneAddressGetsEveryStepWhileNobodyElseWaits() {
        List<EmbeddedChannel> fleet = flood();

        for (int turn = 1; turn < fleet.size() / HandshakePacer.STEPS_PER_TURN; turn++) {
            turns.remove().run();
        }

        assertThat(fleet).allMatch(device -> device.inboundMessages().size() == 1);
    }
}
