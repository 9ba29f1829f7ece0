package org.rmqtt.bench.neighbors;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;

/** An HTTP authentication service on loopback that admits every user but two. */
final class AuthServer implements AutoCloseable {
    /** Gets status 500. */
    static final String BROKEN_USER = "broken";

    /** Gets no response. */
    static final String HANGING_USER = "hanging";

    private final HttpServer server = HttpServer.create(new InetSocketAddress(NetUtil.LOCALHOST4, 0), 1024);
    private volatile Runnable unansweredListener = () -> {};

    AuthServer() throws IOException {
        server.createContext("/", this::respond);
        server.start();
    }

    String url() {
        return "http://" + Testbed.HOST + ":" + server.getAddress().getPort() + "/";
    }

    void onUnansweredRequest(Runnable listener) {
        unansweredListener = listener;
    }

    private void respond(HttpExchange exchange) throws IOException {
        String form = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        if (form.contains(HANGING_USER)) {
            unansweredListener.run();
        } else {
            boolean fails = form.contains(BROKEN_USER);
            byte[] body = (fails ? "error" : "allow").getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(fails ? 500 : 200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
