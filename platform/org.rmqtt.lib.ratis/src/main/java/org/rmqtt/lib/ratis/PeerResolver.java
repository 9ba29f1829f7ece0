package org.rmqtt.lib.ratis;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.thirdparty.io.grpc.Attributes;
import org.apache.ratis.thirdparty.io.grpc.EquivalentAddressGroup;
import org.apache.ratis.thirdparty.io.grpc.NameResolver;
import org.apache.ratis.thirdparty.io.grpc.NameResolverProvider;
import org.apache.ratis.thirdparty.io.grpc.NameResolverRegistry;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusOr;

/**
 * Resolves the address of one channel through {@link PeerAddresses} and DNS. Unlike gRPC's resolver, it accepts underscores in host names.
 * Confined to the channel's synchronization context.
 */
final class PeerResolver extends NameResolver {
    private final String recorded;
    private final Args channel;
    private final Runnable onChange;
    private Listener2 listener;
    private String resolved;
    private boolean isResolving;
    private boolean isShutDown;

    private PeerResolver(String recorded, Args channel) {
        this.recorded = recorded;
        this.channel = channel;
        onChange = () -> channel.getSynchronizationContext().execute(this::refreshIfMoved);
    }

    /** For every channel of Ratis: its gRPC is shaded, so nothing else is affected. */
    static void register() {
        NameResolverRegistry.getDefaultRegistry().register(new Provider());
    }

    @Override
    public String getServiceAuthority() {
        return recorded;
    }

    @Override
    public void start(Listener2 newListener) {
        listener = newListener;
        PeerAddresses.WATCHERS.add(onChange);
        refresh();
    }

    private void refreshIfMoved() {
        if (!PeerAddresses.current(recorded).equals(resolved)) {
            refresh();
        }
    }

    /** The channel calls this whenever it loses its connection or the lookup fails. */
    @Override
    public void refresh() {
        if (isResolving || isShutDown) {
            return;
        }
        isResolving = true;
        String address = PeerAddresses.current(recorded);
        channel.getOffloadExecutor().execute(() -> {
            ResolutionResult result = ResolutionResult.newBuilder()
                    .setAddressesOrError(lookUp(address))
                    .build();
            channel.getSynchronizationContext().execute(() -> {
                isResolving = false;
                resolved = address;
                if (!isShutDown) {
                    listener.onResult2(result);
                    refreshIfMoved();
                }
            });
        });
    }

    private static StatusOr<List<EquivalentAddressGroup>> lookUp(String address) {
        if (address.endsWith(PeerAddresses.SYMBOLIC)) {
            return StatusOr.fromStatus(Status.UNAVAILABLE.withDescription("The peer's address is not known yet"));
        }
        int colon = address.lastIndexOf(':');
        String host = address.substring(0, colon);
        int port = Integer.parseInt(address.substring(colon + 1));
        // TLS verifies the current host name
        Attributes authority = Attributes.newBuilder()
                .set(EquivalentAddressGroup.ATTR_AUTHORITY_OVERRIDE, address)
                .build();
        try {
            return StatusOr.fromValue(Stream.of(InetAddress.getAllByName(host))
                    .map(each -> new EquivalentAddressGroup(new InetSocketAddress(each, port), authority))
                    .toList());
        } catch (UnknownHostException e) {
            return StatusOr.fromStatus(Status.UNAVAILABLE.withDescription("Unable to resolve host " + host));
        }
    }

    @Override
    public void shutdown() {
        isShutDown = true;
        PeerAddresses.WATCHERS.remove(onChange);
    }

    private static final class Provider extends NameResolverProvider {
        @Override
        protected boolean isAvailable() {
            return true;
        }

        @Override
        protected int priority() {
            return 6;
        }

        @Override
        public String getDefaultScheme() {
            return "dns";
        }

        @Override
        public NameResolver newNameResolver(URI target, NameResolver.Args channel) {
            return new PeerResolver(target.getPath().substring(1), channel);
        }
    }
}
