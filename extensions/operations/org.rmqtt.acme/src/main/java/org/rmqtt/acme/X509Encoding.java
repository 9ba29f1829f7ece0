package org.rmqtt.acme;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayOutputStream;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.shredzone.acme4j.toolbox.AcmeUtils;

/** The two DER structures for which acme4j would need Bouncy Castle. */
final class X509Encoding {
    private static final int BIT_STRING = 0x03;
    private static final int OCTET_STRING = 0x04;
    private static final int SEQUENCE = 0x30;
    private static final int SET = 0x31;
    private static final int KEY_IDENTIFIER = 0x80;
    private static final int DNS_NAME = 0x82;
    private static final int ATTRIBUTES = 0xA0;
    private static final int LONG_LENGTH = 0x80;

    private static final HexFormat HEX = HexFormat.of();
    private static final byte[] VERSION_1 = HEX.parseHex("020100");
    private static final byte[] EXTENSION_REQUEST = HEX.parseHex("06092a864886f70d01090e");
    private static final byte[] SUBJECT_ALT_NAME = HEX.parseHex("0603551d11");
    private static final byte[] SHA256_WITH_RSA = HEX.parseHex("300d06092a864886f70d01010b0500");
    private static final String AUTHORITY_KEY_IDENTIFIER = "2.5.29.35";

    private X509Encoding() {}

    /** A CSR (RFC 2986) for an RSA key, with an empty subject. */
    static byte[] signingRequest(List<String> hosts, KeyPair keys) throws GeneralSecurityException {
        byte[][] names = hosts.stream()
                .map(host -> encode(DNS_NAME, host.getBytes(US_ASCII)))
                .toArray(byte[][]::new);
        byte[] extension = encode(SEQUENCE, SUBJECT_ALT_NAME, encode(OCTET_STRING, encode(SEQUENCE, names)));
        byte[] attribute = encode(SEQUENCE, EXTENSION_REQUEST, encode(SET, encode(SEQUENCE, extension)));
        byte[] content = encode(
                SEQUENCE, VERSION_1, encode(SEQUENCE), keys.getPublic().getEncoded(), encode(ATTRIBUTES, attribute));
        Signature signer = Signature.getInstance("SHA256withRSA");
        signer.initSign(keys.getPrivate());
        signer.update(content);
        return encode(SEQUENCE, content, SHA256_WITH_RSA, encode(BIT_STRING, new byte[1], signer.sign()));
    }

    /** The identifier of a certificate in ARI (RFC 9773, section 4.1). */
    static String renewalId(X509Certificate certificate) {
        byte[] extension = certificate.getExtensionValue(AUTHORITY_KEY_IDENTIFIER);
        if (extension == null) {
            throw new IllegalArgumentException("the certificate has no authority key identifier");
        }
        byte[] keyId = decode(KEY_IDENTIFIER, decode(SEQUENCE, decode(OCTET_STRING, extension)));
        return AcmeUtils.base64UrlEncode(keyId) + "."
                + AcmeUtils.base64UrlEncode(certificate.getSerialNumber().toByteArray());
    }

    /** A value of less than 64 KB. */
    private static byte[] encode(int tag, byte[]... parts) {
        int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        if (length > 0xFF) {
            out.write(LONG_LENGTH | 2);
            out.write(length >> 8);
        } else if (length >= LONG_LENGTH) {
            out.write(LONG_LENGTH | 1);
        }
        out.write(length);
        Arrays.stream(parts).forEach(out::writeBytes);
        return out.toByteArray();
    }

    /** The content of the first value. */
    private static byte[] decode(int tag, byte[] der) {
        if ((der[0] & 0xFF) != tag) {
            throw new IllegalArgumentException("the certificate's authority key identifier is malformed");
        }
        int lengthBytes = (der[1] & LONG_LENGTH) == 0 ? 0 : der[1] & 0x7F;
        int length = lengthBytes == 0 ? der[1] : 0;
        for (int i = 0; i < lengthBytes; i++) {
            length = length << 8 | (der[2 + i] & 0xFF);
        }
        return Arrays.copyOfRange(der, 2 + lengthBytes, 2 + lengthBytes + length);
    }
}
