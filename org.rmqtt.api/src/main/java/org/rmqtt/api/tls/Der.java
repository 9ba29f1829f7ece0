package org.rmqtt.api.tls;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/** As much of DER as it takes to tell files apart and to wrap keys. Stateless. */
final class Der {
    static final int INTEGER = 0x02;
    static final int OCTETS = 0x04;
    static final int OBJECT_IDENTIFIER = 0x06;
    static final int SEQUENCE = 0x30;

    /** The name of such a file among those that PEM gives. */
    static final String PKCS12 = "PKCS12";

    private Der() {}

    /** A tag and its content. */
    record Value(int tag, byte[] content) {
        /** The first value in some bytes. */
        static Value of(byte[] der) {
            return new Value(0, der).parts().get(0);
        }

        /** The values that one is made of. */
        List<Value> parts() {
            List<Value> parts = new ArrayList<>();
            for (int at = 0; at < content.length; ) {
                int start = Der.content(content, at);
                int length = length(content, at);
                Objects.checkFromIndexSize(start, length, content.length);
                parts.add(new Value(content[at], Arrays.copyOfRange(content, start, start + length)));
                at = start + length;
            }
            return parts;
        }

        /** An object identifier with dots. */
        String identifier() {
            StringBuilder text = new StringBuilder();
            long number = 0;
            for (byte next : content) {
                number = number << 7 | next & 0x7F;
                if (next >= 0) {
                    if (text.isEmpty()) {
                        long first = Math.min(2, number / 40);
                        text.append(first);
                        number -= first * 40;
                    }
                    text.append('.').append(number);
                    number = 0;
                }
            }
            return text.toString();
        }
    }

    /** What PEM would call a sequence, by how it begins. */
    static String kind(byte[] der) {
        try {
            int first = content(der, 0);
            int second = content(der, first) + length(der, first);
            return switch (der[first] & 0xFF) {
                case INTEGER -> ofVersion(der[content(der, first)], der[second] & 0xFF);
                case OBJECT_IDENTIFIER -> "PKCS7";
                default ->
                    (der[content(der, first)] & 0xFF) == OBJECT_IDENTIFIER ? "ENCRYPTED PRIVATE KEY" : "CERTIFICATE";
            };
        } catch (IndexOutOfBoundsException e) {
            return "DAMAGED DER";
        }
    }

    /** Keys and PKCS#12 begin with a version and go on with a value of this tag. */
    private static String ofVersion(int version, int next) {
        if (version == 3) {
            return PKCS12;
        }
        if (next == SEQUENCE) {
            return "PRIVATE KEY";
        }
        return next == INTEGER ? "RSA PRIVATE KEY" : "EC PRIVATE KEY";
    }

    /** Where the content of the value at an offset begins. */
    static int content(byte[] der, int at) {
        int first = der[at + 1] & 0xFF;
        return at + 2 + (first < 0x80 ? 0 : first & 0x7F);
    }

    /** How long the content of the value at an offset is. */
    static int length(byte[] der, int at) {
        int first = der[at + 1] & 0xFF;
        if (first < 0x80) {
            return first;
        }
        int length = 0;
        for (int i = 0; i < (first & 0x7F); i++) {
            length = length << 8 | der[at + 2 + i] & 0xFF;
        }
        return length;
    }

    /** A value of up to 64 KB. */
    static byte[] value(int tag, byte[]... parts) {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            content.writeBytes(part);
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        int length = content.size();
        if (length < 0x80) {
            out.write(length);
        } else if (length < 0x100) {
            out.write(0x81);
            out.write(length);
        } else {
            out.write(0x82);
            out.write(length >> 8);
            out.write(length);
        }
        out.writeBytes(content.toByteArray());
        return out.toByteArray();
    }
}
