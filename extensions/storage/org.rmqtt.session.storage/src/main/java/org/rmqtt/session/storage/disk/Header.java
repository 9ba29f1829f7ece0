package org.rmqtt.session.storage.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * How a segment file begins. The same is there twice, in different sectors, because nothing can be read without it:
 *
 * <pre>
 *  0  8 bytes  RMQTTJNL
 *  8  int      version of the format
 * 12  int      CRC32C of the other 60 bytes
 * 16  long     id
 * 24  long     the last id whose records are in this file: files from the next one up to it are out of date
 * 32  long     salt
 * 40  long     the number from which those of records are counted
 * 48  12 bytes the {@link Lengths}
 * 60  4 bytes  0
 * </pre>
 *
 * @param id the place of the file among the others; its name says the same
 * @param covers the id itself, or a larger one if the records of several files were written into this one
 * @param salt a random number that is in every check sum, so that nothing a client sends is ever taken for an entry
 * @param first not above the number of any record in the file
 */
record Header(long id, long covers, long salt, long first, int version, Lengths lengths) {
    private static final long MAGIC = 0x524D_5154_544A_4E4CL;
    /** Version 2 has the same layout as 1. It stops release b10a2f72, which would drop the inbox records that it cannot place. */
    private static final int VERSION = 2;

    private static final int FIRST_VERSION = 1;
    private static final int COPY_BYTES = 64;
    private static final int SECOND_COPY = 4096;

    /** Where the entries begin. */
    static final int BYTES = SECOND_COPY + COPY_BYTES;

    private static final String SUFFIX = ".segment";

    /**
     * What shows that a file has lost whole groups at its end. Earlier releases wrote zeros.
     *
     * @param previousSalt the lower half of the salt of the previous file, since a compaction may replace that by a shorter one
     * @param previous the length of that file when this one was created
     * @param own the length of this file if a compaction has written it; otherwise 0
     */
    record Lengths(int previousSalt, int previous, int own) {
        static final Lengths NONE = new Lengths(0, 0, 0);

        static Lengths after(Segment previous) {
            return new Lengths((int) previous.header.salt(), cap(previous.length), 0);
        }

        private static int cap(long length) {
            return (int) Math.min(length, Integer.MAX_VALUE);
        }
    }

    Header(long id, long covers, long salt, long first, Lengths lengths) {
        this(id, covers, salt, first, VERSION, lengths);
    }

    /** The header of a file that a compaction has finished. */
    Header withLength(long length) {
        return new Header(
                id, covers, salt, first, new Lengths(lengths.previousSalt, lengths.previous, Lengths.cap(length)));
    }

    /** How many bytes this file has had at least, given the header of the next one. */
    long minLength(Header next) {
        return Math.max(lengths.own, next.lengths.previousSalt == (int) salt ? next.lengths.previous : 0);
    }

    /** Whether this release may append to the file. */
    boolean isCurrent() {
        return version == VERSION;
    }

    String name() {
        return name(id);
    }

    private static String name(long id) {
        return String.format("%016x%s", id, SUFFIX);
    }

    /** Whether a file with this name is a segment. */
    static boolean isName(String name) {
        return name.matches("[0-9a-f]{16}\\" + SUFFIX);
    }

    /** The id that a name says. */
    static long id(String name) {
        return Long.parseUnsignedLong(name.substring(0, name.length() - SUFFIX.length()), 16);
    }

    void write(StoredFile file) throws IOException {
        ByteBuffer target = ByteBuffer.allocate(BYTES);
        write(target);
        target.position(SECOND_COPY);
        write(target);
        file.write(target.flip(), 0);
    }

    private void write(ByteBuffer target) {
        ByteBuffer copy = ByteBuffer.allocate(COPY_BYTES);
        copy.putLong(MAGIC).putInt(version).putInt(0);
        copy.putLong(id).putLong(covers).putLong(salt).putLong(first);
        copy.putInt(lengths.previousSalt).putInt(lengths.previous).putInt(lengths.own);
        copy.putInt(12, sum(copy.array()));
        target.put(copy.array());
    }

    static int sum(byte[] copy) {
        CRC32C sum = new CRC32C();
        sum.update(copy, 0, 12);
        sum.update(copy, 16, copy.length - 16);
        return (int) sum.getValue();
    }

    /**
     * Reads it; null if neither copy is whole.
     *
     * @param where the file, for the message
     * @throws IOException if the file cannot be read, or has a newer format
     */
    static Header read(StoredFile file, String where) throws IOException {
        Header header = read(file, 0, where);
        return header == null ? read(file, SECOND_COPY, where) : header;
    }

    private static Header read(StoredFile file, long position, String where) throws IOException {
        ByteBuffer copy = ByteBuffer.allocate(COPY_BYTES);
        file.read(copy, position);
        if (copy.hasRemaining() || copy.getLong(0) != MAGIC || copy.getInt(12) != sum(copy.array())) {
            return null;
        }
        int version = copy.getInt(8);
        if (version < FIRST_VERSION || version > VERSION) {
            throw new IOException(where + " has format " + version + ", but this release reads " + VERSION
                    + ": run the release that wrote it, or move the directory away to start without its sessions");
        }
        Lengths lengths = new Lengths(copy.getInt(48), copy.getInt(52), copy.getInt(56));
        return new Header(copy.getLong(16), copy.getLong(24), copy.getLong(32), copy.getLong(40), version, lengths);
    }
}
