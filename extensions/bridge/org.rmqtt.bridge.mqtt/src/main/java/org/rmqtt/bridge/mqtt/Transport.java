package org.rmqtt.bridge.mqtt;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.MessageToMessageCodec;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketClientProtocolConfig;
import io.netty.handler.codec.http.websocketx.WebSocketClientProtocolHandler;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.handler.ssl.SslHandler;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.http.HostAlias;
import org.rmqtt.api.tls.ClientTls;
import org.rmqtt.api.tls.KeyMaterial;
import org.rmqtt.bridge.Site;
import org.rmqtt.bridge.settings.ServerUrl;

/** The layers between the socket and MQTT that the key {@code server} asks for: TLS, WebSocket, both or none. */
record Transport(ServerUrl server) {
    private static final int MAX_HANDSHAKE_BYTES = 16 * 1024;

    /** The maximum of {@code connect_timeout}, which restarts on progress, unlike the timeouts of the handlers. */
    private static final long HANDSHAKE_MILLIS = 3_600_000;

    /** Servers limit the size of a frame, and a packet may span frames. */
    private static final int FRAME_BYTES = 32 * 1024;

    /** That of one valid server of the key. */
    static Transport of(String server) {
        return new Transport(ServerUrl.parse(server).orElseThrow());
    }

    boolean isTls() {
        return server.scheme().matches("tls|ssl|mqtts|wss");
    }

    boolean isWebSocket() {
        return server.scheme().startsWith("ws");
    }

    int port() {
        return server.port(isWebSocket() ? isTls() ? 443 : 80 : isTls() ? 8883 : 1883);
    }

    /** The handlers of one connection. Those behind them see the channel become active when MQTT can be sent. */
    List<ChannelHandler> handlers(Site site) {
        List<ChannelHandler> handlers = new ArrayList<>();
        if (isTls()) {
            SSLEngine engine = context(site).createSSLEngine(server.host(), port());
            engine.setUseClientMode(true);
            SSLParameters parameters = engine.getSSLParameters();
            parameters.setApplicationProtocols(site.settings().texts("alpn").toArray(String[]::new));
            if (HostAlias.isNeeded(server.host())) {
                parameters.setServerNames(List.of(HostAlias.serverName(server.host())));
            }
            if (site.settings().flag("verify_hostname")) {
                parameters.setEndpointIdentificationAlgorithm("HTTPS");
            }
            if (site.settings().text("min_tls_version").equals("1.3")) {
                parameters.setProtocols(new String[] {"TLSv1.3"});
            }
            engine.setSSLParameters(parameters);
            SslHandler tls = new SslHandler(engine);
            tls.setHandshakeTimeoutMillis(HANDSHAKE_MILLIS);
            handlers.add(tls);
        }
        if (isWebSocket()) {
            handlers.addAll(List.of(
                    new HttpClientCodec(),
                    new HttpObjectAggregator(MAX_HANDSHAKE_BYTES),
                    new WebSocketClientProtocolHandler(handshake(site)),
                    new Frames()));
        }
        return handlers;
    }

    /** A context that trusts public CAs always verifies the host name. */
    private static SSLContext context(Site site) {
        Table settings = site.settings();
        List<X509Certificate> authorities = new ArrayList<>();
        if (!settings.text("root_cert").isBlank()) {
            authorities.addAll(KeyMaterial.authorities(site.file(settings.text("root_cert"))));
        }
        // only a link has this key
        if (settings.has("root_cert_pem")) {
            authorities.addAll(KeyMaterial.authorities("root_cert_pem", settings.text("root_cert_pem")));
        }
        if (authorities.isEmpty() && !settings.flag("public_roots")) {
            throw new IllegalArgumentException("public_roots = false requires root_cert");
        }
        KeyMaterial own = settings.has("client_cert")
                ? KeyMaterial.read(
                        site.file(settings.text("client_cert")),
                        site.file(settings.text(settings.has("client_key") ? "client_key" : "client_cert")),
                        settings.text("client_key_password"))
                : null;
        return ClientTls.trusting(authorities, settings.flag("public_roots"), own);
    }

    private WebSocketClientProtocolConfig handshake(Site site) {
        String host = server.bracketedHost() + (server.port() == 0 ? "" : ":" + server.port());
        return WebSocketClientProtocolConfig.newBuilder()
                .webSocketUri(HostAlias.inUrl(
                        server.scheme() + "://" + host + (server.path().isEmpty() ? "/mqtt" : server.path())))
                .customHeaders(new DefaultHttpHeaders().set(HttpHeaderNames.HOST, host))
                .generateOriginHeader(false)
                .subprotocol(site.settings().text("mqtt_ver").equals("v3") ? "mqttv3.1" : "mqtt")
                .maxFramePayloadLength(Site.maxFrameBytes())
                .handshakeTimeoutMillis(HANDSHAKE_MILLIS)
                .build();
    }

    private static final class Frames extends MessageToMessageCodec<WebSocketFrame, ByteBuf> {
        @Override
        public void channelActive(ChannelHandlerContext context) {}

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event == WebSocketClientProtocolHandler.ClientHandshakeStateEvent.HANDSHAKE_COMPLETE) {
                context.fireChannelActive();
            } else {
                context.fireUserEventTriggered(event);
            }
        }

        @Override
        protected void encode(ChannelHandlerContext context, ByteBuf bytes, List<Object> frames) {
            do {
                frames.add(new BinaryWebSocketFrame(
                        bytes.readRetainedSlice(Math.min(FRAME_BYTES, bytes.readableBytes()))));
            } while (bytes.isReadable());
        }

        @Override
        protected void decode(ChannelHandlerContext context, WebSocketFrame frame, List<Object> bytes) {
            bytes.add(frame.content().retain());
        }
    }
}
