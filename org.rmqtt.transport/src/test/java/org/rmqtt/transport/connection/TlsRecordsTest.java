package org.rmqtt.transport.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.transport.codec.Bytes.packet;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.pkitesting.X509Bundle;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.rmqtt.transport.codec.Bytes;
import org.rmqtt.transport.fixture.TestCertificates;

class TlsRecordsTest {
    private static final byte[] PINGRESP = packet(0xD0);

    private final EmbeddedChannel server = new EmbeddedChannel();
    private final EmbeddedChannel client = new EmbeddedChannel();
    private Output output;
    private int flushes;
    private int sentBytes;
    private boolean isStalled;

    @BeforeEach
    void handshake() throws Exception {
        X509Bundle own = new TestCertificates("authority").server("server");
        server.pipeline()
                .addLast(SslContextBuilder.forServer(own.getKeyPair().getPrivate(), own.getCertificate())
                        .build()
                        .newHandler(server.alloc()));
        client.pipeline()
                .addLast(SslContextBuilder.forClient()
                        .sslProvider(SslProvider.JDK)
                        .endpointIdentificationAlgorithm(null)
                        .trustManager(own.getRootCertificate())
                        .build()
                        .newHandler(client.alloc()));
        while (!client.outboundMessages().isEmpty()) {
            transfer(client, server);
            transfer(server, client);
        }
        server.pipeline().addFirst(new ChannelOutboundHandlerAdapter() {
            @Override
            public void flush(ChannelHandlerContext ctx) {
                flushes++;
                if (!isStalled) {
                    ctx.flush();
                }
            }
        });
        TlsRecords.separatePackets(server);
        output = new Output(server, bytes -> sentBytes += bytes, allocator -> false);
    }

    @AfterEach
    void release() {
        server.finishAndReleaseAll();
        client.finishAndReleaseAll();
    }

    private static void transfer(EmbeddedChannel from, EmbeddedChannel to) {
        while (!from.outboundMessages().isEmpty()) {
            to.writeInbound(from.outboundMessages().remove());
        }
    }

    /** The JDK's engine decrypts one record at a time. */
    private List<Integer> recordSizes() {
        transfer(server, client);
        return client.inboundMessages().stream()
                .map(each -> ((ByteBuf) each).readableBytes())
                .toList();
    }

    @Test
    void eachPacketEndsARecordAndAllShareOneFlush() {
        byte[] large = packet(0x30, "t", new byte[20_000]);
        output.buffer().writeBytes(Bytes.of(PINGRESP, packet(0x40, 0, 1))).writeBytes(large, 0, 7);
        output.append(Unpooled.wrappedBuffer(large, 7, 20_000));
        output.buffer().writeBytes(PINGRESP);
        output.flush();

        assertThat(flushes).isOne();
        List<Integer> sizes = recordSizes();
        assertThat(sizes).hasSizeLessThan(8).startsWith(2, 4, 7).endsWith(20_000 - 16_384, 2);
    }

    @Test
    void theBacklogOfAClientThatDoesNotReadIsSplitOnlyWhenItReads() {
        isStalled = true;
        for (int i = 0; i < 3000; i++) {
            output.buffer().writeBytes(PINGRESP);
        }
        output.flush();
        assertThat(sentBytes / PINGRESP.length).isLessThan(1000);
        assertThat(output.isWritable()).isFalse();

        isStalled = false;
        output.onWritable();
        assertThat(recordSizes()).isEqualTo(Collections.nCopies(3000, PINGRESP.length));
        assertThat(output.isWritable()).isTrue();
    }
}
