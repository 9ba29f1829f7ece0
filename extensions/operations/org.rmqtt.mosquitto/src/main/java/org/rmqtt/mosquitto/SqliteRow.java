package org.rmqtt.mosquitto;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** A row in SQLite's record format. NULL reads as 0 or as empty. Invalid content causes the exceptions of {@link SqliteFile}. */
final class SqliteRow {
    private static final int NULL = 0;
    private static final int REAL = 7;
    private static final int ZERO = 8;
    private static final int ONE = 9;

    /** From here on, an even serial type is a BLOB and an odd one a string. */
    private static final int FIRST_VARIABLE = 12;

    /** By serial type. */
    private static final List<Integer> FIXED_BYTES = List.of(0, 1, 2, 3, 4, 6, 8, 8, 0, 0);

    /** SQLite's precision when it converts a REAL to a string. */
    private static final MathContext REAL_DIGITS = new MathContext(15);

    private record Value(long type, ByteBuffer bytes) {}

    private final List<String> columns;
    private final List<Value> values = new ArrayList<>();

    SqliteRow(List<String> columns, ByteBuffer in) {
        this.columns = columns;
        int offset = (int) varint(in);
        ByteBuffer types = in.slice(in.position(), offset - in.position());
        while (types.hasRemaining() && values.size() < columns.size()) {
            long type = varint(types);
            int length = type >= FIRST_VARIABLE ? (int) ((type - FIRST_VARIABLE) / 2) : FIXED_BYTES.get((int) type);
            values.add(new Value(type, in.slice(offset, length)));
            offset += length;
        }
        if (offset != in.limit()) {
            throw new IllegalArgumentException("invalid length of a row");
        }
    }

    /** Big-endian with 7 bits in each byte, and 8 in the ninth. */
    static long varint(ByteBuffer in) {
        long value = 0;
        for (int i = 0; i < 8; i++) {
            int next = in.get();
            value = (value << 7) | (next & 0x7F);
            if (next >= 0) {
                return value;
            }
        }
        return (value << 8) | Byte.toUnsignedInt(in.get());
    }

    private Value value(String column) {
        int index = columns.indexOf(column);
        if (index < 0) {
            throw new IllegalArgumentException("the column " + column + " is missing");
        }
        // a row lacks the columns that were added after it was written
        return index < values.size() ? values.get(index) : new Value(NULL, ByteBuffer.allocate(0));
    }

    long number(String column) {
        Value value = value(column);
        if (value.type() == NULL || value.type() == ZERO || value.type() == ONE) {
            return value.type() == ONE ? 1 : 0;
        }
        if (value.type() >= REAL) {
            throw new IllegalArgumentException(column + " is not an integer");
        }
        byte[] bigEndian = new byte[value.bytes().remaining()];
        value.bytes().get(0, bigEndian);
        return new BigInteger(bigEndian).longValue();
    }

    boolean isNumber(String column) {
        long type = value(column).type();
        return type != NULL && type < FIRST_VARIABLE;
    }

    /** In a column that is declared as STRING, SQLite stores a string as a number if it looks like one. */
    String text(String column) {
        Value value = value(column);
        if (!isNumber(column)) {
            return StoredMessage.text(value.bytes().duplicate(), value.bytes().remaining());
        }
        if (value.type() != REAL) {
            return Long.toString(number(column));
        }
        double real = value.bytes().getDouble(0);
        // a hexadecimal id such as 12e3456 overflows
        return Double.isFinite(real)
                ? BigDecimal.valueOf(real)
                        .round(REAL_DIGITS)
                        .stripTrailingZeros()
                        .toPlainString()
                : "Inf";
    }

    ByteBuffer bytes(String column) {
        return value(column).bytes().duplicate();
    }
}
