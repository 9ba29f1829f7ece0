package org.rmqtt.support.toml;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;

/**
 * The text of a file and how it was saved, so that it can be saved again in the same way: UTF-8 or UTF-16, with a byte-order
 * mark or without one, with the line ends that it has.
 *
 * <p>Bytes that are no UTF-8 come from some code page, and nothing says from which. They are kept as single surrogates, which no
 * text has otherwise: {@link #isForeign} finds them.
 *
 * @param text the text, without a byte-order mark; each line ends with a line feed
 * @param encoding how its characters are written
 * @param marked whether the file begins with a byte-order mark
 * @param returnsOnly whether its lines end with a carriage return alone
 */
public record FileText(String text, Encoding encoding, boolean marked, boolean returnsOnly) {
    private static final String MARK = "\uFEFF";
    private static final int FOREIGN = 0xDC00;

    /** The encodings that a file tells by itself. */
    public enum Encoding {
        /** One byte for ASCII. */
        UTF_8,
        /** Two bytes, the lower one first, as Windows has it. */
        UTF_16LE,
        /** Two bytes, the higher one first. */
        UTF_16BE
    }

    /** A new file: UTF-8 without a mark. */
    public static FileText of(String text) {
        return new FileText(text, Encoding.UTF_8, false, false);
    }

    /** Finds out how a file was saved; every file can be read. */
    public static FileText of(byte[] bytes) {
        Encoding encoding = encoding(bytes);
        String text = switch (encoding) {
            case UTF_8 -> decode(bytes);
            case UTF_16LE -> new String(bytes, StandardCharsets.UTF_16LE);
            case UTF_16BE -> new String(bytes, StandardCharsets.UTF_16BE);
        };
        boolean marked = text.startsWith(MARK);
        String content = marked ? text.substring(1) : text;
        boolean returnsOnly = content.indexOf('\n') < 0 && content.indexOf('\r') >= 0;
        return new FileText(returnsOnly ? content.replace('\r', '\n') : content, encoding, marked, returnsOnly);
    }

    /** A mark, or a first character of TOML with a zero beside it. */
    private static Encoding encoding(byte[] bytes) {
        if (bytes.length < 2) {
            return Encoding.UTF_8;
        }
        int first = bytes[0] & 0xFF;
        int second = bytes[1] & 0xFF;
        if (first == 0xFF && second == 0xFE || first != 0 && second == 0) {
            return Encoding.UTF_16LE;
        }
        return first == 0xFE && second == 0xFF || first == 0 && second != 0 ? Encoding.UTF_16BE : Encoding.UTF_8;
    }

    private static String decode(byte[] bytes) {
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        ByteBuffer in = ByteBuffer.wrap(bytes);
        CharBuffer out = CharBuffer.allocate(bytes.length);
        for (CoderResult result = decoder.decode(in, out, true);
                result.isError();
                result = decoder.decode(in, out, true)) {
            for (int i = 0; i < result.length(); i++) {
                out.put((char) (FOREIGN | in.get() & 0xFF));
            }
        }
        return out.flip().toString();
    }

    /** Whether some of a text is no UTF-8, so that nobody can say what it means. */
    public static boolean isForeign(String text) {
        return text.codePoints().anyMatch(c -> c >= Character.MIN_SURROGATE && c <= Character.MAX_SURROGATE);
    }

    /** Another text, saved in the same way. */
    public FileText with(String other) {
        return new FileText(other, encoding, marked, returnsOnly);
    }

    /** What the file holds. */
    public byte[] bytes() {
        String content = (marked ? MARK : "") + (returnsOnly ? text.replace('\n', '\r') : text);
        return switch (encoding) {
            case UTF_8 -> encode(content);
            case UTF_16LE -> content.getBytes(StandardCharsets.UTF_16LE);
            case UTF_16BE -> content.getBytes(StandardCharsets.UTF_16BE);
        };
    }

    private static byte[] encode(String content) {
        if (!isForeign(content)) {
            return content.getBytes(StandardCharsets.UTF_8);
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream(content.length());
        content.codePoints().forEach(c -> {
            if (c >= Character.MIN_SURROGATE && c <= Character.MAX_SURROGATE) {
                out.write(c);
            } else {
                out.writeBytes(Character.toString(c).getBytes(StandardCharsets.UTF_8));
            }
        });
        return out.toByteArray();
    }
}
