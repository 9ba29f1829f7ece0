package org.rmqtt.core.session;

import com.google.protobuf.ByteString;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.rmqtt.api.connection.ConnectionInfo;
import org.rmqtt.api.connection.ConnectionPolicy;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.core.kind.SessionKind;
import org.rmqtt.core.limits.space.Owners;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.LastConnect;
import org.rmqtt.wire.LastConnectProto;

/** Converts between a client and the {@link LastConnect} that outlives a restart or a failover. */
public final class LastConnects {
    private static final InetSocketAddress UNKNOWN_ADDRESS = new InetSocketAddress("0.0.0.0", 0);

    private LastConnects() {}

    /** What is stored of a CONNECT. It has no password, token claims or certificate. */
    public static LastConnect of(
            ClientInfo client, boolean isOwnerVerified, boolean cleanStart, int keepAliveSeconds, long nowMillis) {
        InetSocketAddress remote = client.connection().remote();
        LastConnectProto.Builder proto = LastConnectProto.newBuilder()
                .setListener(client.connection().listener())
                .setPort(remote.getPort())
                .setProtocolLevel(client.version().level())
                .setKeepAliveSeconds(keepAliveSeconds)
                .setConnectedSeconds(TimeUnit.MILLISECONDS.toSeconds(nowMillis))
                .setCleanStart(cleanStart)
                .setMaxQueueExplicit(true)
                .setSuperuser(client.superuser());
        if (client.username() != null) {
            proto.setUsername(client.username());
        }
        proto.setOwnerVerified(isOwnerVerified);
        if (remote.getAddress() != null) {
            proto.setAddress(ByteString.copyFrom(remote.getAddress().getAddress()));
        }
        return LastConnect.of(proto.build());
    }

    /** The owners of a session of any node. Without a stored CONNECT it has no account. */
    public static Owners owners(ClientRecord record) {
        return Owners.of(client(record.clientId(), record.lastConnect().proto()));
    }

    /** The address of a stored CONNECT, as {@code ip:port}. */
    public static String address(String clientId, LastConnect last) {
        return client(clientId, last.proto()).connection().remoteText();
    }

    /** The client of a stored CONNECT, with the default listener settings. It must not be used to authorize a client's request. */
    static ClientInfo client(String clientId, LastConnectProto last) {
        if (SessionKind.of(clientId).isInternal()) {
            return BrokerMessages.unconnected(clientId, false);
        }
        return new ClientInfo(
                clientId,
                last.hasUsername() ? last.getUsername() : null,
                Arrays.stream(MqttVersion.values())
                        .filter(version -> version.level() == last.getProtocolLevel())
                        .findAny()
                        .orElse(MqttVersion.V5),
                last.getSuperuser(),
                new ConnectionInfo(last.getListener(), remote(last), UNKNOWN_ADDRESS, null, ConnectionPolicy.DEFAULT));
    }

    private static InetSocketAddress remote(LastConnectProto last) {
        if (last.getAddress().isEmpty()) {
            return UNKNOWN_ADDRESS;
        }
        try {
            return new InetSocketAddress(
                    InetAddress.getByAddress(last.getAddress().toByteArray()), last.getPort());
        } catch (UnknownHostException | IllegalArgumentException e) {
            return UNKNOWN_ADDRESS;
        }
    }
}
