package org.rmqtt.acme;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.rmqtt.test.support.Ports;

class ChallengeServerTest {
    private static final String PATH = "/.well-known/acme-challenge/";

    private final StateStore store = new StateStore(Path.of("unused"));
    private final ChallengeServer server = new ChallengeServer(store);
    private final int port = Ports.free();
    private final List<Socket> sockets = new ArrayList<>();

    @BeforeEach
    void listen() throws Exception {
        store.merge(AcmeState.EMPTY.withAttempt(Fixtures.settings("a"), 1));
        server.listen("127.0.0.1:" + port);
    }

    @AfterEach
    void stop() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
        server.close();
    }

    private Socket connect() throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        sockets.add(socket);
        return socket;
    }

    private static String get(Socket socket, String path) throws IOException {
        socket.getOutputStream().write(("GET " + path + " HTTP/1.1\r\nHost: a\r\n\r\n").getBytes(US_ASCII));
        return new String(socket.getInputStream().readAllBytes(), US_ASCII);
    }

    @Test
    void onlyATokenIsAnswered() throws IOException {
        assertThat(get(connect(), PATH + "a-_1")).matches("(?s)HTTP/1.1 200.*\r\n\r\na-_1\\.[\\w-]{43}");
        assertThat(get(connect(), PATH + "<b>")).startsWith("HTTP/1.1 404").doesNotContain("<b>");
        assertThat(get(connect(), "/")).startsWith("HTTP/1.1 404");
    }

    @Test
    void idleConnectionsGiveWayToTheCa() throws IOException {
        for (int i = 0; i < ChallengeServer.MAX_CONNECTIONS; i++) {
            connect();
        }

        assertThat(get(connect(), PATH + "a")).startsWith("HTTP/1.1 200");
        assertThat(sockets.get(0).getInputStream().read()).isNegative();
    }

    @Test
    void aSlowRequestOutlastsAnyNumberOfCompletedOnes() throws IOException {
        Socket slow = connect();
        for (int i = 0; i <= ChallengeServer.MAX_CONNECTIONS; i++) {
            get(connect(), "/");
        }

        assertThat(get(slow, PATH + "a")).startsWith("HTTP/1.1 200");
    }
}
