package org.rmqtt.transport.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.api.tls.KeyMaterial;
import org.rmqtt.api.tls.TlsAlgorithms;
import org.rmqtt.transport.fixture.TestCertificates;

class HandshakeFailureTest {
    private final TestCertificates certificates = new TestCertificates("authority");

    @TempDir
    Path directory;

    /** What the listener's own engine throws for a client's certificate. */
    private String reason(X509Bundle client) throws Exception {
        X509Bundle own = certificates.server("server");
        certificates.writeAuthority(directory.resolve("ca.pem"));
        SslContext context = TlsContexts.build(
                new KeyMaterial(own.getKeyPair().getPrivate(), List.of(own.getCertificate())),
                new TlsSettings(
                        null,
                        null,
                        "",
                        directory.resolve("ca.pem"),
                        null,
                        true,
                        false,
                        null,
                        TlsAlgorithms.DEFAULT,
                        null));
        SslHandler handler = context.newHandler(ByteBufAllocator.DEFAULT);
        EmbeddedChannel server = new EmbeddedChannel(handler, new ChannelInboundHandlerAdapter() {
            @Override
            public void exceptionCaught(ChannelHandlerContext ignored, Throwable cause) {}
        });
        EmbeddedChannel device = new EmbeddedChannel(SslContextBuilder.forClient()
                .sslProvider(SslProvider.JDK)
                .endpointIdentificationAlgorithm(null)
                .trustManager(directory.resolve("ca.pem").toFile())
                .keyManager(client.getKeyPair().getPrivate(), client.getCertificate())
                .build()
                .newHandler(ByteBufAllocator.DEFAULT));
        for (int flight = 0; flight < 10 && !handler.handshakeFuture().isDone(); flight++) {
            (flight % 2 == 0 ? server : device).writeInbound(drain(flight % 2 == 0 ? device : server));
        }
        String reason = HandshakeFailure.reason(handler.handshakeFuture().cause());
        server.finishAndReleaseAll();
        device.finishAndReleaseAll();
        return reason;
    }

    private static Object[] drain(EmbeddedChannel channel) {
        Object[] sent = channel.outboundMessages().toArray();
        channel.outboundMessages().clear();
        return sent;
    }

    @Test
    void explainsAVersionMismatchAsJava25ReportsIt() {
        var failure = new SSLHandshakeException("(protocol_version) The client supported protocol versions [TLSv1.2]"
                + " are not accepted by server preferences [TLSv1.3]");

        assertThat(HandshakeFailure.reason(failure)).endsWith("not in tls_versions");
    }

    @Test
    void namesAnExpiredCertificate() throws Exception {
        assertThat(reason(
                        certificates.client(it -> it.notBefore(Instant.EPOCH).notAfter(Instant.EPOCH.plusSeconds(1)))))
                .startsWith("the client certificate has expired");
    }

    @Test
    void namesACertificateForServersOnly() throws Exception {
        assertThat(reason(certificates.client(CertificateBuilder::addExtendedKeyUsageServerAuth)))
                .contains("Extended key usage does not permit");
    }
}
