package org.rmqtt.lib.ratis;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.thirdparty.io.grpc.EquivalentAddressGroup;
import org.apache.ratis.thirdparty.io.grpc.NameResolver;
import org.apache.ratis.thirdparty.io.grpc.NameResolverProvider;
import org.apache.ratis.thirdparty.io.grpc.NameResolverRegistry;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusOr;
import org.apache.ratis.thirdparty.io.grpc.internal.DnsNameResolverProvider;

/** Resolves peers whose host name has an underscore, which gRPC's resolver rejects, and leaves all others to that resolver. */
final class UnderscoreNames extends NameResolverProvider {
    private final NameResolverProvider dns = new DnsNameResolverProvider();

    private UnderscoreNames() {}

    /** For every channel of Ratis: its gRPC is shaded, so nothing else is affected. */
    static void register() {
        NameResolverRegistry.getDefaultRegistry().register(new UnderscoreNames());
    }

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
        return dns.getDefaultScheme();
    }

    @Override
    public NameResolver newNameResolver(URI target, NameResolver.Args channel) {
        String path = target.getPath();
        return path != null && path.matches("/[^:]*_[^:]*:\\d+")
                ? new Resolver(path.substring(1), channel)
                : dns.newNameResolver(target, channel);
    }

    /** The channel asks again whenever it loses its connection or the lookup fails. */
    private static final class Resolver extends NameResolver {
        private final String address;
        private final Args channel;
        private Listener2 listener;

        Resolver(String address, Args channel) {
            this.address = address;
            this.channel = channel;
        }

        @Override
        public String getServiceAuthority() {
            return address;
        }

        @Override
        public void start(Listener2 newListener) {
            listener = newListener;
            refresh();
        }

        @Override
        public void refresh() {
            channel.getOffloadExecutor().execute(() -> {
                ResolutionResult result = ResolutionResult.newBuilder()
                        .setAddressesOrError(lookUp())
                        .build();
                channel.getSynchronizationContext().execute(() -> listener.onResult2(result));
            });
        }

        private StatusOr<List<EquivalentAddressGroup>> lookUp() {
            String[] parts = address.split(":");
            try {
                return StatusOr.fromValue(Stream.of(InetAddress.getAllByName(parts[0]))
                        .map(each ->
                                new EquivalentAddressGroup(new InetSocketAddress(each, Integer.parseInt(parts[1]))))
                        .toList());
            } catch (UnknownHostException e) {
                return StatusOr.fromStatus(Status.UNAVAILABLE.withDescription("Unable to resolve host " + parts[0]));
            }
        }

        @Override
        public void shutdown() {}
    }
}
