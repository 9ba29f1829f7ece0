package org.rmqtt.bench.compare;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.rmqtt.bench.load.Endpoint;
import org.rmqtt.bench.load.Target;
import org.rmqtt.bench.load.Tunnel;

/** 100 pairs at QoS 1 over TCP, WebSocket and QUIC. Each goes through a {@link Tunnel}, whose CPU time does not count. */
final class TransportWorkload {
    private static final int PORTS_APART = 400;

    private TransportWorkload() {}

    private static int port(int tcpPort, Tunnel.Protocol protocol) {
        return tcpPort + PORTS_APART * protocol.ordinal();
    }

    static String listeners(int tcpPort, TlsFiles tls) {
        return """
                listener.ws.bench = {addr = "127.0.0.1:%d", %s}
                listener.quic.bench = {addr = "127.0.0.1:%3$d", %2$s, cert = '%4$s', key = '%5$s'}
                """.formatted(
                        port(tcpPort, Tunnel.Protocol.WEBSOCKET),
                        "allow_anonymous = true, max_inflight = 64, max_mqueue_len = 100_000, message_expiry_interval = '0'",
                        port(tcpPort, Tunnel.Protocol.QUIC),
                        tls.certificate(TlsFiles.Kind.EC),
                        tls.key(TlsFiles.Kind.EC));
    }

    static Map<String, Double> run(BrokerUnderTest.Running broker, int warmUp, int seconds) throws IOException {
        // the other listeners may open after the TCP listener
        broker.settle();
        Map<String, Double> results = new LinkedHashMap<>();
        for (Tunnel.Protocol protocol : Tunnel.Protocol.values()) {
            try (Tunnel tunnel = new Tunnel(protocol, port(broker.broker().port(), protocol))) {
                Target target = Target.of(Endpoint.loopback(tunnel.port()), List.of(broker.pid()));
                results.put(
                        protocol + ", messages per CPU-second",
                        PairWorkloads.saturate(target, 1, warmUp, seconds).run().perCpuSecond());
            }
        }
        return results;
    }
}
