package org.rmqtt.transport.websocket;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.PrematureChannelClosureException;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.handler.codec.http.websocketx.WebSocketFrameDecoder;
import io.netty.handler.codec.http.websocketx.WebSocketHandshakeException;
import io.netty.handler.codec.http.websocketx.WebSocketServerHandshaker;
import io.netty.handler.codec.http.websocketx.WebSocketServerHandshakerFactory;
import io.netty.handler.codec.http.websocketx.WebSocketVersion;
import io.netty.util.concurrent.Future;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.rmqtt.transport.connection.LingeringClose;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the one HTTP request with which a WebSocket begins, and makes way when the upgrade is written. Anything but an
 * upgrade for MQTT or a health check is refused with the reason. Confined to the channel's loop.
 */
public final class WebSocketStage extends SimpleChannelInboundHandler<FullHttpRequest> {
    private static final Logger LOG = LoggerFactory.getLogger(WebSocketStage.class);

    /** The names that a client may offer; {@code mqtt} is that of [MQTT5-6.0.0-3], the other one is from MQTT 3.1. */
    private static final Set<String> PROTOCOLS = Set.of("mqtt", "mqttv3.1");

    /** Room for a token in the address. */
    private static final int MAX_LINE = 16 << 10;

    /** Browsers send along all cookies of the host. */
    private static final int MAX_HEADERS = 64 << 10;

    private static final int MAX_CONTENT = 8192;

    /** OPTIONS is HAProxy's default. */
    private static final Set<HttpMethod> PROBE_METHODS = Set.of(HttpMethod.GET, HttpMethod.HEAD, HttpMethod.OPTIONS);

    private final Paths paths;
    private final Predicate<HttpHeaders> identify;
    private final Consumer<String> refused;
    private final Runnable next;

    /**
     * The HTTP paths of a listener.
     *
     * @param mqtt the path on which there is MQTT; empty for every path
     * @param health the path that answers health checks; empty for none
     */
    public record Paths(String mqtt, String health) {}

    /**
     * A stage to be added to a channel.
     *
     * @param identify takes the client's address from the headers; false if they contradict each other
     * @param refused gets the reason if the client is refused
     * @param next adds the handlers of the next stage at the end of the pipeline
     */
    public WebSocketStage(Paths paths, Predicate<HttpHeaders> identify, Consumer<String> refused, Runnable next) {
        this.paths = paths;
        this.identify = identify;
        this.refused = refused;
        this.next = next;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        HttpDecoderConfig limits =
                new HttpDecoderConfig().setMaxInitialLineLength(MAX_LINE).setMaxHeaderSize(MAX_HEADERS);
        ctx.pipeline().addBefore(ctx.name(), null, new HttpServerCodec(limits));
        ctx.pipeline().addBefore(ctx.name(), null, new HttpObjectAggregator(MAX_CONTENT));
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, FullHttpRequest request) {
        String protocol = protocol(request);
        if (!request.decoderResult().isSuccess()) {
            refuseUnread(ctx, request.decoderResult().cause());
        } else if (isProbe(request)) {
            respond(ctx, HttpResponseStatus.OK, "ok");
        } else if (!identify.test(request.headers())) {
            refuse(
                    ctx,
                    HttpResponseStatus.BAD_REQUEST,
                    "X-Forwarded-For and Forwarded name different clients; the proxy must remove the header that it does not set");
        } else if (!paths.mqtt().isEmpty() && !path(request.uri()).equals(paths.mqtt())) {
            refuse(ctx, HttpResponseStatus.NOT_FOUND, "the request path is not " + paths.mqtt());
        } else if (!isUpgrade(request)) {
            refuse(ctx, HttpResponseStatus.UPGRADE_REQUIRED, "the HTTP request is not a WebSocket upgrade");
        } else if (protocol == null) {
            refuse(ctx, HttpResponseStatus.BAD_REQUEST, "the client offers WebSocket subprotocols, but not mqtt");
        } else {
            upgrade(ctx, request, protocol);
        }
    }

    private boolean isProbe(FullHttpRequest request) {
        return !paths.health().isEmpty()
                && path(request.uri()).equals(paths.health())
                && PROBE_METHODS.contains(request.method())
                && !isUpgrade(request);
    }

    private static String path(String uri) {
        int query = uri.indexOf('?');
        return query < 0 ? uri : uri.substring(0, query);
    }

    private static boolean isUpgrade(FullHttpRequest request) {
        return request.method().equals(HttpMethod.GET)
                && request.headers().containsValue(HttpHeaderNames.UPGRADE, HttpHeaderValues.WEBSOCKET, true);
    }

    /**
     * The first of the client's subprotocols that is ours, as the client writes it, whatever lines they are on. A client that
     * offers any must offer one of ours, else this is null; one that offers none is let in, as browsers' tools do.
     */
    private static String protocol(FullHttpRequest request) {
        String offered = String.join(",", request.headers().getAll(HttpHeaderNames.SEC_WEBSOCKET_PROTOCOL));
        for (String name : offered.split(",")) {
            if (PROTOCOLS.contains(name.strip().toLowerCase(Locale.ROOT))) {
                return name.strip();
            }
        }
        return offered.isBlank() ? "" : null;
    }

    private void upgrade(ChannelHandlerContext ctx, FullHttpRequest request, String protocol) {
        String url = "ws://" + request.headers().get(HttpHeaderNames.HOST, "") + request.uri();
        if (protocol.isEmpty()) {
            request.headers().remove(HttpHeaderNames.SEC_WEBSOCKET_PROTOCOL);
        } else {
            // the handshaker looks at one line only
            request.headers().set(HttpHeaderNames.SEC_WEBSOCKET_PROTOCOL, protocol);
        }
        WebSocketServerHandshaker handshaker =
                new WebSocketServerHandshakerFactory(url, protocol, false).newHandshaker(request);
        if (handshaker == null) {
            refuse(ctx, HttpResponseStatus.UPGRADE_REQUIRED, "unsupported WebSocket version");
            return;
        }
        try {
            handshaker.handshake(ctx.channel(), request).addListener(written -> onUpgraded(ctx, written));
        } catch (WebSocketHandshakeException e) {
            refuse(ctx, HttpResponseStatus.BAD_REQUEST, "invalid WebSocket upgrade request: " + e.getMessage());
        }
    }

    private void onUpgraded(ChannelHandlerContext ctx, Future<? super Void> written) {
        if (!written.isSuccess() || ctx.isRemoved()) {
            ctx.close();
            return;
        }
        // the handshaker has added Netty's decoder, which buffers whole frames
        ctx.pipeline().remove(WebSocketFrameDecoder.class);
        ctx.pipeline().addLast(new WebSocketFrames(refused));
        next.run();
        ctx.pipeline().remove(this);
    }

    private void refuseUnread(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof PrematureChannelClosureException) {
            ctx.close();
        } else if (cause instanceof TooLongHttpHeaderException) {
            refuse(
                    ctx,
                    HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE,
                    "the HTTP request headers, including cookies, exceed " + MAX_HEADERS + " bytes");
        } else if (cause instanceof TooLongHttpLineException) {
            refuse(
                    ctx,
                    HttpResponseStatus.REQUEST_URI_TOO_LONG,
                    "the HTTP request line exceeds " + MAX_LINE + " bytes");
        } else {
            refuse(ctx, HttpResponseStatus.BAD_REQUEST, "expected an HTTP request for a WebSocket upgrade");
        }
    }

    private void refuse(ChannelHandlerContext ctx, HttpResponseStatus status, String reason) {
        refused.accept(reason);
        respond(ctx, status, "This is MQTT over WebSocket. Refused: " + reason + ".\n");
    }

    private static void respond(ChannelHandlerContext ctx, HttpResponseStatus status, String body) {
        // it may still be sending, and would then not read the answer
        LingeringClose.prepare(ctx.channel());
        ByteBuf text = ByteBufUtil.writeUtf8(ctx.alloc(), body);
        FullHttpResponse response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, text);
        response.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, "text/plain; charset=utf-8")
                .set(HttpHeaderNames.CONTENT_LENGTH, text.readableBytes())
                .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        if (status.equals(HttpResponseStatus.UPGRADE_REQUIRED)) {
            response.headers()
                    .set(HttpHeaderNames.UPGRADE, HttpHeaderValues.WEBSOCKET)
                    .set(HttpHeaderNames.SEC_WEBSOCKET_VERSION, WebSocketVersion.V13.toHttpHeaderValue());
        }
        ctx.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
    }

    /** The client has gone. */
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        LOG.debug(
                "Connection from {} closed before the WebSocket upgrade: {}",
                ctx.channel().remoteAddress(),
                cause.toString());
        ctx.close();
    }
}
