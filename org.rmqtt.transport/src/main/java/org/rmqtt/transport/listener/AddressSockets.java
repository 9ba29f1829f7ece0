package org.rmqtt.transport.listener;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.DatagramPacket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.rmqtt.api.connection.AddressFamily;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens a socket for each local address beside a UDP socket that is bound to all of them. That one would answer from the address that
 * the routing table prefers, and a client discards answers from an address that it did not send to. Addresses that no interface lists
 * at the start get their socket with their first datagram, if the channel reports destinations.
 */
final class AddressSockets extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(AddressSockets.class);
    private static final int MAX_SOCKETS = 256;

    private final Supplier<Channel> factory;
    private final List<InetAddress> listed;

    // guarded by this
    private final Map<InetAddress, Channel> sockets = new HashMap<>();
    private boolean isRetired;

    AddressSockets(Supplier<Channel> factory, AddressFamily family) {
        this.factory = factory;
        listed = listed().stream().filter(family::includes).toList();
    }

    private static List<InetAddress> listed() {
        try {
            return NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .filter(address -> !address.isLinkLocalAddress())
                    .toList();
        } catch (SocketException e) {
            LOG.warn("Cannot list the local addresses, so QUIC may answer from the wrong one: {}", e.getMessage());
            return List.of();
        }
    }

    /** The port is shared only after it has been bound, so that a port which is in use is still refused. */
    @Override
    public void channelActive(ChannelHandlerContext context) {
        context.channel().config().setOption(ChannelOption.SO_REUSEADDR, true);
        listed.forEach(address -> socket(address, context.channel()));
        context.fireChannelActive();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object datagram) {
        InetAddress to = ((DatagramPacket) datagram).recipient().getAddress();
        Channel socket = to.isAnyLocalAddress() ? null : socket(to, context.channel());
        if (socket != null && socket.isActive()) {
            socket.pipeline().fireChannelRead(datagram).fireChannelReadComplete();
        } else {
            context.fireChannelRead(datagram);
        }
    }

    /** On the loop of the wildcard socket, where registering and binding complete at once. */
    private synchronized Channel socket(InetAddress address, Channel wildcard) {
        if (!isRetired && sockets.size() < MAX_SOCKETS && !sockets.containsKey(address)) {
            Channel socket = factory.get();
            sockets.put(address, socket);
            socket.config().setOption(ChannelOption.SO_REUSEADDR, true);
            int port = ((InetSocketAddress) wildcard.localAddress()).getPort();
            wildcard.eventLoop()
                    .register(socket)
                    .addListener(registered -> socket.bind(new InetSocketAddress(address, port))
                            .addListener(ChannelFutureListener.CLOSE_ON_FAILURE));
        }
        return sockets.get(address);
    }

    /** Opens no more, and returns those that were opened. */
    synchronized List<Channel> retire() {
        isRetired = true;
        return List.copyOf(sockets.values());
    }
}
