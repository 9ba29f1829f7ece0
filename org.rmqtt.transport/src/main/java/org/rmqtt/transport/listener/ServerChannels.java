package org.rmqtt.transport.listener;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollDatagramChannel;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.socket.SocketProtocolFamily;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.channel.unix.IntegerUnixChannelOption;
import io.netty.channel.uring.IoUringDatagramChannel;
import io.netty.channel.uring.IoUringServerDomainSocketChannel;
import io.netty.channel.uring.IoUringServerSocketChannel;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.spi.SelectorProvider;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.connection.AddressFamily;

/** The server channel that fits the mechanism of the loops. The classes of a mechanism are loaded only if it is used. */
final class ServerChannels {
    /** The numbers are those of Linux, the only platform with native channels. */
    private static final IntegerUnixChannelOption IPV6_V6ONLY = new IntegerUnixChannelOption("IPV6_V6ONLY", 41, 26);

    private ServerChannels() {}

    /**
     * A channel that fits.
     *
     * @param loops how many loops there are. Netty 4.2.18 loses what is under way in the ring when a channel moves to
     *     another io_uring loop, and connections must be able to move, so io_uring works with one loop only
     * @throws IllegalStateException if the mechanism does not work with so many loops or is unknown
     */
    static ServerChannel create(String mechanism, int loops, BindAddress address) {
        if (mechanism.equals("io_uring") && loops > 1) {
            throw new IllegalStateException(
                    "connections cannot move between io_uring loops; use one loop or another mechanism");
        }
        return switch (address) {
            case BindAddress.Unix _ ->
                switch (mechanism) {
                    case "epoll" -> Epoll.unix();
                    case "io_uring" -> IoUring.unix();
                    default -> new NioServerDomainSocketChannel();
                };
            case BindAddress.Ip ip -> {
                ServerChannel channel = switch (mechanism) {
                    case "epoll" -> Epoll.create(protocol(ip.family()));
                    case "io_uring" -> IoUring.create();
                    case "nio" -> new NioServerSocketChannel(SelectorProvider.provider(), protocol(ip.family()));
                    default -> throw new IllegalStateException("unsupported I/O mechanism " + mechanism);
                };
                restrict(channel, ip.family());
                yield channel;
            }
        };
    }

    /** The same for UDP. */
    static Channel datagrams(String mechanism, AddressFamily family) {
        Channel channel = switch (mechanism) {
            case "epoll" -> Epoll.datagrams(protocol(family));
            case "io_uring" -> IoUring.datagrams(protocol(family));
            default -> new NioDatagramChannel(protocol(family));
        };
        restrict(channel, family);
        return channel;
    }

    /** Null for the platform's default, which is a dual-stack socket. */
    private static @Nullable SocketProtocolFamily protocol(AddressFamily family) {
        return family == AddressFamily.IPV4 ? SocketProtocolFamily.INET : null;
    }

    /**
     * NIO has no IPv6-only socket, and io_uring no IPv4-only TCP socket. Theirs stay dual-stack, and the {@link Acceptor} closes the
     * connections of the other family.
     */
    private static void restrict(Channel channel, AddressFamily family) {
        if (family == AddressFamily.IPV6) {
            try {
                channel.config().setOption(IPV6_V6ONLY, 1);
            } catch (ChannelException e) {
                channel.unsafe().closeForcibly();
                throw new IllegalStateException("address_family is ipv6, but this host has no IPv6", e);
            }
        }
    }

    /** The address in the form that the channels of a mechanism accept. */
    static SocketAddress address(String mechanism, BindAddress address) {
        return switch (address) {
            case BindAddress.Unix unix ->
                mechanism.equals("nio")
                        ? UnixDomainSocketAddress.of(unix.file())
                        : new DomainSocketAddress(unix.file().toString());
            case BindAddress.Ip ip -> ip.address();
        };
    }

    /** Makes a UDP channel report the address that each datagram was sent to, where the mechanism can. */
    static void reportDestinations(Channel channel, String mechanism) {
        if (mechanism.equals("epoll")) {
            Epoll.reportDestinations(channel);
        }
    }

    private static final class Epoll {
        static void reportDestinations(Channel channel) {
            channel.config().setOption(EpollChannelOption.IP_RECVORIGDSTADDR, true);
        }

        static Channel datagrams(@Nullable SocketProtocolFamily family) {
            return new EpollDatagramChannel(family);
        }

        static ServerChannel create(@Nullable SocketProtocolFamily family) {
            return new EpollServerSocketChannel(family);
        }

        static ServerChannel unix() {
            return new EpollServerDomainSocketChannel();
        }
    }

    private static final class IoUring {
        static Channel datagrams(@Nullable SocketProtocolFamily family) {
            return new IoUringDatagramChannel(family);
        }

        static ServerChannel create() {
            return new IoUringServerSocketChannel();
        }

        static ServerChannel unix() {
            return new IoUringServerDomainSocketChannel();
        }
    }
}
