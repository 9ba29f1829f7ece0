package org.apache.pulsar.common.compression;

import java.io.IOException;
import java.util.Map;
import org.apache.pulsar.client.api.CompressionType;
import org.apache.pulsar.shade.io.netty.buffer.ByteBuf;
import org.rmqtt.bridge.Site;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the Pulsar client's class of this name. The client allocates the uncompressed size that a message announces, and has no
 * setting that limits it. Here a larger message fails to decompress, and the client discards it as corrupt.
 */
public final class CompressionCodecProvider {
    private static final Logger LOG = LoggerFactory.getLogger("org.rmqtt.bridge.Bridge");

    private record Bounded(CompressionCodec codec) implements CompressionCodec {
        @Override
        public ByteBuf encode(ByteBuf raw) {
            return codec.encode(raw);
        }

        @Override
        public ByteBuf decode(ByteBuf encoded, int size) throws IOException {
            if (size > Site.maxFrameBytes()) {
                LOG.error("Discarded a Pulsar message: it expands to {} bytes, more than an eighth of the heap", size);
                throw new IOException("the message expands to " + size + " bytes");
            }
            return codec.decode(encoded, size);
        }
    }

    private static final Map<CompressionType, CompressionCodec> CODECS = Map.of(
            CompressionType.NONE, new CompressionCodecNone(),
            CompressionType.LZ4, new Bounded(new CompressionCodecLZ4()),
            CompressionType.ZLIB, new Bounded(new CompressionCodecZLib()),
            CompressionType.ZSTD, new Bounded(new CompressionCodecZstd()),
            CompressionType.SNAPPY, new Bounded(new CompressionCodecSnappy()));

    private CompressionCodecProvider() {}

    /** The codec for a type of the protocol. */
    public static CompressionCodec getCompressionCodec(org.apache.pulsar.common.api.proto.CompressionType type) {
        return CODECS.get(convertFromWireProtocol(type));
    }

    /** The codec for a type of the API. */
    public static CompressionCodec getCompressionCodec(CompressionType type) {
        return CODECS.get(type);
    }

    /** The protocol's name for a type. */
    public static org.apache.pulsar.common.api.proto.CompressionType convertToWireProtocol(CompressionType type) {
        return org.apache.pulsar.common.api.proto.CompressionType.valueOf(type.name());
    }

    /** The API's name for a type. */
    public static CompressionType convertFromWireProtocol(org.apache.pulsar.common.api.proto.CompressionType type) {
        return CompressionType.valueOf(type.name());
    }
}
