package org.rmqtt.transport.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.transport.codec.Bytes.connect;
import static org.rmqtt.transport.codec.Bytes.packet;

import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import javax.net.SocketFactory;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.transport.fixture.EchoGate;
import org.rmqtt.transport.fixture.TestClient;
import org.rmqtt.transport.fixture.TestLoops;
import org.rmqtt.transport.fixture.WebSocketClient;

/** A listener on a free port with a core that echoes; closed after the test. */
final class Listening implements AutoCloseable {
    final TestLoops loops;
    final EchoGate gate = new EchoGate();
    final Listener listener;

    Listening(TestLoops loops, Object... keysAndValues) {
        this.loops = loops;
        this.listener = new Listener(settings(keysAndValues), loops, gate, Duration.ofMillis(20), null);
        try {
            listener.open();
        } catch (IllegalStateException e) {
            loops.close();
            throw e;
        }
    }

    Listening(Object... keysAndValues) {
        this(TestLoops.best(2), keysAndValues);
    }

    /** A listener of one kind, with the files {@code cert.pem} and {@code key.pem} of a directory. */
    static Listening of(TestLoops loops, String kind, Path directory) {
        String cert = directory.resolve("cert.pem").toString();
        String key = directory.resolve("key.pem").toString();
        return new Listening(loops, "kind", kind, "cert", cert, "key", key);
    }

    /** Connects over {@code tcp}, {@code tls}, {@code ws} or {@code wss}, and completes a WebSocket upgrade. */
    TestClient client(String kind, SocketFactory tls) throws IOException {
        SocketFactory sockets = kind.equals("tls") || kind.equals("wss") ? tls : SocketFactory.getDefault();
        if (!kind.startsWith("ws")) {
            return new TestClient(sockets, listener.boundAddress());
        }
        WebSocketClient client = new WebSocketClient(sockets, listener.boundAddress());
        assertThat(client.upgrade("/mqtt", "mqtt")).startsWith("HTTP/1.1 101");
        return client;
    }

    /** Connects over TLS as through a load balancer, always to the same name; gives the subject of the session's server. */
    String visit(SocketFactory client, Consumer<SSLSocket> setup) throws IOException {
        Socket plain = new Socket("127.0.0.1", listener.boundAddress().getPort()) {
            /* The JDK looks a session up by this. */
            @Override
            public int getPort() {
                return 8883;
            }
        };
        try (SSLSocket socket = (SSLSocket) ((SSLSocketFactory) client).createSocket(plain, "localhost", 8883, true)) {
            setup.accept(socket);
            socket.getOutputStream().write(connect(MqttVersion.V3_1_1));
            if (!Arrays.equals(socket.getInputStream().readNBytes(4), packet(0x20, 0, 0))) {
                throw new EOFException("no CONNACK");
            }
            return ((X509Certificate) socket.getSession().getPeerCertificates()[0])
                    .getSubjectX500Principal()
                    .getName();
        }
    }

    /** Settings with a free port of this host. */
    static ListenerSettings settings(Object... keysAndValues) {
        Map<String, Object> values = new HashMap<>();
        values.put("addr", "127.0.0.1:0");
        for (int i = 0; i < keysAndValues.length; i += 2) {
            values.put((String) keysAndValues[i], keysAndValues[i + 1]);
        }
        return ListenerSettingsParser.parse("org.rmqtt.transport.listener~test", values);
    }

    @Override
    public void close() {
        listener.close();
        loops.close();
    }
}
