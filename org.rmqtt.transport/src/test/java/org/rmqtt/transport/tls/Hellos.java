package org.rmqtt.transport.tls;

import static org.rmqtt.transport.codec.Bytes.hex;
import static org.rmqtt.transport.codec.Bytes.u16;

import org.rmqtt.transport.codec.Bytes;

/** Builds ClientHello messages from hexadecimal codes. */
final class Hellos {
    static final String TLS_1_3 = "002B 0005 04 0304 0303";

    private Hellos() {}

    /** An empty list of groups or signatures omits that extension. */
    static byte[] message(String suites, String groups, String signatures, String otherExtensions) {
        byte[] body = Bytes.of(
                hex("0303" + "00".repeat(32) + "00"),
                vector(hex(suites)),
                hex("0100"),
                vector(Bytes.of(extension(10, groups), extension(13, signatures), hex(otherExtensions))));
        return Bytes.of(hex("0100"), vector(body));
    }

    static ClientHello parsed(String suites, String groups, String signatures, String otherExtensions) {
        return ClientHello.parse(message(suites, groups, signatures, otherExtensions));
    }

    private static byte[] extension(int type, String codes) {
        return codes.isEmpty() ? new byte[0] : Bytes.of(u16(type), vector(vector(hex(codes))));
    }

    static byte[] vector(byte[] content) {
        return Bytes.of(u16(content.length), content);
    }
}
