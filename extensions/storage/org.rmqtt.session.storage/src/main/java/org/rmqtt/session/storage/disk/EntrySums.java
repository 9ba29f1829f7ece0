package org.rmqtt.session.storage.disk;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The check sums of entries. An entry is a head of 16 bytes and a body:
 *
 * <pre>
 *  0  int  kind in the upper two bits, length of the body in the others
 *  4  int  number of the record, counted from that of the file's header; unsigned
 *  8  int  CRC32C of the body
 * 12  int  CRC32C of the salt and the 12 bytes before
 * </pre>
 *
 * Entries that belong together end with one of the kind {@link #END}. Its body has the place of the first of them, the last
 * number that was given before they were written, and the CRC32C of the last four bytes of their heads: they count together or,
 * at the end of the last file, not at all.
 */
final class EntrySums {
    static final int HEAD_BYTES = 16;
    static final int END_BYTES = 20;

    /** Zeros, as a file may have them where nothing was written. */
    static final int NOTHING = 0;

    static final int RECORD = 1;
    static final int DROPS = 2;
    static final int END = 3;

    private static final int LENGTH_BITS = 30;

    /** The longest body. */
    static final int MOST_BYTES = (1 << LENGTH_BITS) - 1;

    private final ByteBuffer head = ByteBuffer.allocate(Long.BYTES + HEAD_BYTES - Integer.BYTES);
    private final CRC32C sum = new CRC32C();

    static int form(int kind, int length) {
        return kind << LENGTH_BITS | length;
    }

    static int kind(int form) {
        return form >>> LENGTH_BITS;
    }

    static int length(int form) {
        return form & MOST_BYTES;
    }

    int head(long salt, int form, int relative, int bodySum) {
        head.clear().putLong(salt).putInt(form).putInt(relative).putInt(bodySum);
        sum.reset();
        sum.update(head.array());
        return (int) sum.getValue();
    }

    int body(byte[] body) {
        sum.reset();
        sum.update(body);
        return (int) sum.getValue();
    }

    /** The sum of what the buffer has left. */
    int body(ByteBuffer body) {
        sum.reset();
        sum.update(body);
        return (int) sum.getValue();
    }

    /** The sum of the sums of heads. */
    static final class Chain {
        private final ByteBuffer next = ByteBuffer.allocate(Integer.BYTES);
        private final CRC32C sum = new CRC32C();

        void add(int headSum) {
            sum.update(next.putInt(0, headSum).array());
        }

        int value() {
            return (int) sum.getValue();
        }

        void reset() {
            sum.reset();
        }
    }
}
