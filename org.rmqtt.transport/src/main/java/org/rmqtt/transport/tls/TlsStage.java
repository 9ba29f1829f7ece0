package org.rmqtt.transport.tls;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.rmqtt.transport.connection.LingeringClose;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Waits for the end of the TLS handshake and makes way. Confined to the channel's loop. */
public final class TlsStage extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(TlsStage.class);
    private static final long GOODBYE_MILLIS = 1000;

    private final CertificateStore certificates;
    private final Duration timeout;
    private final Consumer<String> refused;
    private final Consumer<List<X509Certificate>> next;
    private final PlaintextAlerts alerts = new PlaintextAlerts();
    private boolean hasFailed;

    /**
     * A stage to be added to a channel.
     *
     * @param timeout how long the handshake may take
     * @param refused gets the reason if the client is refused
     * @param next gets the client's certificates, and adds the handlers of the next stage at the end
     */
    public TlsStage(
            CertificateStore certificates,
            Duration timeout,
            Consumer<String> refused,
            Consumer<List<X509Certificate>> next) {
        this.certificates = certificates;
        this.timeout = timeout;
        this.refused = refused;
        this.next = next;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        ctx.pipeline().addBefore(ctx.name(), null, alerts);
        ctx.pipeline().addBefore(ctx.name(), null, new ClientHelloReader(hello -> addTls(ctx, hello)));
    }

    private void addTls(ChannelHandlerContext ctx, ClientHello hello) {
        SslHandler tls = certificates.contextFor(hello).newHandler(ctx.alloc());
        int maxFragmentLength = hello.maxFragmentLength();
        if (maxFragmentLength != 0) {
            // the JDK would otherwise derive its input limit from the fragment length, without the padding of TLS 1.3
            SSLParameters parameters = tls.engine().getSSLParameters();
            parameters.setMaximumPacketSize(tls.engine().getSession().getPacketBufferSize());
            tls.engine().setSSLParameters(parameters);
            ctx.pipeline().addBefore(ctx.name(), null, new HandshakeRecords(maxFragmentLength));
        }
        tls.setHandshakeTimeoutMillis(timeout.toMillis());
        tls.setCloseNotifyFlushTimeoutMillis(GOODBYE_MILLIS);
        ctx.pipeline().addBefore(ctx.name(), null, tls);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (!(event instanceof SslHandshakeCompletionEvent completion)) {
            ctx.fireUserEventTriggered(event);
        } else if (completion.isSuccess()) {
            ctx.pipeline().remove(alerts);
            SslHandler tls = ctx.pipeline().get(SslHandler.class);
            refuseRenegotiation(tls.engine());
            // a session reports a missing certificate with a costly exception
            next.accept(
                    tls.engine().getNeedClientAuth()
                            ? ClientCertificates.chain(tls.engine().getSession())
                            : List.of());
            ctx.pipeline().remove(this);
        } else {
            onFailure(ctx, completion.cause());
        }
    }

    /** BoringSSL never renegotiates. With the JDK's engine, a client could demand signatures that no handshake limit counts. */
    private static void refuseRenegotiation(SSLEngine engine) {
        if (!(engine instanceof ReferenceCountedOpenSslEngine)
                && engine.getSession().getProtocol().equals("TLSv1.2")) {
            engine.setEnableSessionCreation(false);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        onFailure(ctx, cause);
    }

    /** A failure comes as an event, as an exception or as both. */
    private void onFailure(ChannelHandlerContext ctx, Throwable cause) {
        if (!hasFailed) {
            hasFailed = true;
            LOG.debug("TLS handshake with {} failed: {}", ctx.channel().remoteAddress(), cause.toString());
            String reason = alerts.reason().orElseGet(() -> HandshakeFailure.reason(cause));
            if (reason != null) {
                refused.accept(reason);
                // the client may still be sending, and would then not read the alert
                LingeringClose.prepare(ctx.channel());
            }
        }
        ctx.close();
    }
}
