package org.rmqtt.itest.clients;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.concurrent.CountDownLatch;
import java.util.function.Predicate;
import javax.net.SocketFactory;
import org.eclipse.paho.client.mqttv3.IMqttDeliveryToken;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.mqttv5.client.IMqttToken;
import org.eclipse.paho.mqttv5.client.MqttCallback;
import org.eclipse.paho.mqttv5.client.MqttClient;
import org.eclipse.paho.mqttv5.client.MqttConnectionOptions;
import org.eclipse.paho.mqttv5.client.MqttDisconnectResponse;
import org.eclipse.paho.mqttv5.client.persist.MemoryPersistence;
import org.eclipse.paho.mqttv5.common.MqttException;
import org.eclipse.paho.mqttv5.common.MqttMessage;
import org.eclipse.paho.mqttv5.common.packet.MqttProperties;
import org.rmqtt.test.support.Await;

/** An Eclipse Paho consumer that crashes or hangs after some messages. Paho acknowledges a message when the callback returns. */
final class PahoWorker {
    /** How a worker fails. */
    enum Failure {
        CRASH,
        HANG
    }

    private final Predicate<String> handler;
    private final Failure failure;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final Socket socket = new Socket();
    private int remaining;
    private volatile boolean hasFailed;

    /** The worker also crashes if the handler returns false. */
    PahoWorker(Predicate<String> handler, int messages, Failure failure) {
        this.handler = handler;
        this.remaining = messages;
        this.failure = failure;
    }

    boolean hasFailed() {
        return hasFailed;
    }

    /** Connects and subscribes. If that fails, so does the worker. */
    void start(int port, String clientId, boolean isVersion5, boolean isClean, String filter) {
        String server = "tcp://127.0.0.1:" + port;
        try {
            if (isVersion5) {
                start5(server, clientId, isClean, filter);
            } else {
                start3(server, clientId, isClean, filter);
            }
        } catch (MqttException | org.eclipse.paho.client.mqttv3.MqttException e) {
            hasFailed = true;
        }
    }

    private void start3(String server, String clientId, boolean isClean, String filter)
            throws org.eclipse.paho.client.mqttv3.MqttException {
        var client = new org.eclipse.paho.client.mqttv3.MqttClient(server, clientId, null);
        client.setTimeToWait(Await.TIMEOUT.toMillis());
        client.setCallback(new Callback());
        MqttConnectOptions options = new MqttConnectOptions();
        options.setCleanSession(isClean);
        options.setKeepAliveInterval(0);
        options.setSocketFactory(new OwnSocket());
        client.connect(options);
        client.subscribe(filter, 1);
    }

    private void start5(String server, String clientId, boolean isClean, String filter) throws MqttException {
        MqttClient client = new MqttClient(server, clientId, new MemoryPersistence());
        client.setTimeToWait(Await.TIMEOUT.toMillis());
        client.setCallback(new Callback());
        MqttConnectionOptions options = new MqttConnectionOptions();
        options.setCleanStart(isClean);
        options.setSessionExpiryInterval(isClean ? 0L : 600L);
        options.setKeepAliveInterval(0);
        options.setSocketFactory(new OwnSocket());
        client.connect(options);
        client.subscribe(filter, 1);
    }

    private void process(byte[] payload) throws IOException, InterruptedException {
        if (hasFailed || (remaining-- > 0 && handler.test(new String(payload, UTF_8)))) {
            return;
        }
        hasFailed = true;
        if (remaining < 0 && failure == Failure.HANG) {
            stopped.await();
        } else {
            kill();
        }
    }

    /** Closes the connection without a DISCONNECT, as the end of a process does. */
    void kill() throws IOException {
        socket.close();
        stopped.countDown();
    }

    /** Paho asks for one unconnected socket. */
    private final class OwnSocket extends SocketFactory {
        @Override
        public Socket createSocket() {
            return socket;
        }

        @Override
        public Socket createSocket(String host, int port) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Socket createSocket(String host, int port, InetAddress local, int localPort) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Socket createSocket(InetAddress host, int port) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort) {
            throw new UnsupportedOperationException();
        }
    }

    private final class Callback implements MqttCallback, org.eclipse.paho.client.mqttv3.MqttCallback {
        @Override
        public void messageArrived(String topic, MqttMessage message) throws IOException, InterruptedException {
            process(message.getPayload());
        }

        @Override
        public void messageArrived(String topic, org.eclipse.paho.client.mqttv3.MqttMessage message)
                throws IOException, InterruptedException {
            process(message.getPayload());
        }

        @Override
        public void disconnected(MqttDisconnectResponse response) {
            hasFailed = true;
        }

        @Override
        public void connectionLost(Throwable cause) {
            hasFailed = true;
        }

        @Override
        public void mqttErrorOccurred(MqttException exception) {}

        @Override
        public void deliveryComplete(IMqttToken token) {}

        @Override
        public void deliveryComplete(IMqttDeliveryToken token) {}

        @Override
        public void connectComplete(boolean reconnect, String uri) {}

        @Override
        public void authPacketArrived(int reason, MqttProperties properties) {}
    }
}
