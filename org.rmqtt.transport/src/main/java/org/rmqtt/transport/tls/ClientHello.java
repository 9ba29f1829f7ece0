package org.rmqtt.transport.tls;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import org.jetbrains.annotations.Nullable;

/** What a client offers, as far as it selects the TLS context. The TLS engine does the negotiation. Immutable. */
final class ClientHello {
    /** Stands for a message that cannot be parsed. */
    static final ClientHello EMPTY = new ClientHello();

    /** After the message header, the version and the random. */
    private static final int SESSION_ID_OFFSET = 4 + 2 + 32;

    private static final int MAX_FRAGMENT_LENGTH = 1;
    private static final int SUPPORTED_GROUPS = 10;
    private static final int SIGNATURE_ALGORITHMS = 13;
    private static final int SUPPORTED_VERSIONS = 43;
    private static final int SIGNATURE_ALGORITHMS_CERT = 50;
    private static final int TLS_1_3 = 0x0304;

    private int maxFragmentLength;

    // lists of 16-bit codes
    private ByteBuf versions = Unpooled.EMPTY_BUFFER;
    private ByteBuf cipherSuites = Unpooled.EMPTY_BUFFER;
    private ByteBuf groups = Unpooled.EMPTY_BUFFER;
    private ByteBuf signatures = Unpooled.EMPTY_BUFFER;
    private @Nullable ByteBuf certificateSignatures;

    private ClientHello() {}

    /** Parses a handshake message with its header. The result refers to that array. */
    static ClientHello parse(byte[] bytes) {
        ByteBuf message = Unpooled.wrappedBuffer(bytes);
        ClientHello hello = new ClientHello();
        try {
            message.skipBytes(SESSION_ID_OFFSET);
            message.skipBytes(message.readUnsignedByte());
            hello.cipherSuites = readVector(message);
            // the compression methods
            message.skipBytes(message.readUnsignedByte());
            ByteBuf extensions = readVector(message);
            while (extensions.isReadable()) {
                hello.readExtension(extensions.readUnsignedShort(), readVector(extensions));
            }
            return hello;
        } catch (IndexOutOfBoundsException e) {
            return EMPTY;
        }
    }

    private void readExtension(int type, ByteBuf value) {
        switch (type) {
            case MAX_FRAGMENT_LENGTH -> {
                // wolfSSL has further codes, at which the JDK would abort the handshake
                int code = value.readByte();
                maxFragmentLength = code >= 1 && code <= 4 ? 256 << code : 0;
            }
            case SUPPORTED_GROUPS -> groups = readVector(value);
            case SIGNATURE_ALGORITHMS -> signatures = readVector(value);
            case SUPPORTED_VERSIONS -> versions = value.readSlice(value.readUnsignedByte());
            case SIGNATURE_ALGORITHMS_CERT -> certificateSignatures = readVector(value);
            default -> {}
        }
    }

    private static ByteBuf readVector(ByteBuf in) {
        return in.readSlice(in.readUnsignedShort());
    }

    /** In bytes (RFC 6066, section 4), or 0 if the client requests none. */
    int maxFragmentLength() {
        return maxFragmentLength;
    }

    boolean offersTls13() {
        return contains(versions, TLS_1_3);
    }

    boolean offersCipherSuite(int code) {
        return contains(cipherSuites, code);
    }

    boolean offersGroup(int code) {
        return contains(groups, code);
    }

    /** For the signature in the handshake. */
    boolean offersSignature(int scheme) {
        return contains(signatures, scheme);
    }

    /** For the signatures in certificates (RFC 8446, section 4.2.3). */
    boolean offersCertificateSignature(int scheme) {
        return contains(certificateSignatures == null ? signatures : certificateSignatures, scheme);
    }

    private static boolean contains(ByteBuf codes, int code) {
        for (int i = 0; i + Short.BYTES <= codes.writerIndex(); i += Short.BYTES) {
            if (codes.getUnsignedShort(i) == code) {
                return true;
            }
        }
        return false;
    }
}
