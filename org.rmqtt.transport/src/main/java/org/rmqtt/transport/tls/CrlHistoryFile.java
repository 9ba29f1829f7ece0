package org.rmqtt.transport.tls;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;
import javax.security.auth.x500.X500Principal;
import org.rmqtt.transport.tls.AcceptedCrl.Scope;
import org.rmqtt.transport.tls.AcceptedCrl.Version;
import org.rmqtt.transport.tls.ClientTrust.Serial;

/** Persists a {@link CrlHistory}, so that a stale server readmits nobody after a restart. Not thread-safe. */
final class CrlHistoryFile {
    private static final int FORMAT = 1;

    private final Path file;

    CrlHistoryFile(Path file) {
        this.file = file;
    }

    /** Empty if there is no file. Throws an {@link IllegalArgumentException} if it is unreadable or corrupt. */
    CrlHistory read() {
        CRC32 checksum = new CRC32();
        try (DataInputStream in = new DataInputStream(
                new CheckedInputStream(new BufferedInputStream(Files.newInputStream(file)), checksum))) {
            if (in.readInt() != FORMAT) {
                throw new IOException("unknown format");
            }
            List<AcceptedCrl> lists = new ArrayList<>();
            for (int left = in.readInt(); left > 0; left--) {
                lists.add(readList(in));
            }
            long expected = checksum.getValue();
            if (in.readLong() != expected) {
                throw new IOException("checksum mismatch");
            }
            return new CrlHistory(List.copyOf(lists));
        } catch (NoSuchFileException e) {
            return CrlHistory.EMPTY;
        } catch (IOException | IllegalArgumentException | DateTimeException e) {
            throw new IllegalArgumentException(
                    "the stored CRLs in " + file + " cannot be read (" + e + "); delete the file to discard them", e);
        }
    }

    private static AcceptedCrl readList(DataInputStream in) throws IOException {
        Scope scope = new Scope(new X500Principal(readBytes(in)), in.readUTF(), in.readUTF());
        String source = in.readUTF();
        Version version = new Version(
                new BigInteger(readBytes(in)), Instant.parse(in.readUTF()), Instant.parse(in.readUTF()), in.readUTF());
        Set<Serial> revoked = new HashSet<>();
        for (int issuers = in.readInt(); issuers > 0; issuers--) {
            X500Principal issuer = new X500Principal(readBytes(in));
            for (int serials = in.readInt(); serials > 0; serials--) {
                revoked.add(new Serial(issuer, new BigInteger(readBytes(in))));
            }
        }
        return new AcceptedCrl(scope, source, version, revoked);
    }

    private static byte[] readBytes(DataInputStream in) throws IOException {
        return in.readNBytes(in.readInt());
    }

    /** Replaces the file atomically. Throws an {@link IllegalArgumentException} if that fails. */
    void write(CrlHistory history) {
        Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
        try {
            Files.createDirectories(file.toAbsolutePath().getParent());
            try (FileOutputStream stream = new FileOutputStream(temporary.toFile())) {
                CRC32 checksum = new CRC32();
                DataOutputStream out =
                        new DataOutputStream(new CheckedOutputStream(new BufferedOutputStream(stream), checksum));
                out.writeInt(FORMAT);
                out.writeInt(history.lists().size());
                for (AcceptedCrl list : history.lists()) {
                    writeList(out, list);
                }
                out.writeLong(checksum.getValue());
                out.flush();
                stream.getFD().sync();
            }
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new IllegalArgumentException("the CRLs cannot be stored in " + file + ": " + e, e);
        }
    }

    private static void writeList(DataOutputStream out, AcceptedCrl list) throws IOException {
        writeBytes(out, list.scope().issuer().getEncoded());
        out.writeUTF(list.scope().signer());
        out.writeUTF(list.scope().partition());
        out.writeUTF(list.source());
        writeBytes(out, list.version().number().toByteArray());
        out.writeUTF(list.version().thisUpdate().toString());
        out.writeUTF(list.version().nextUpdate().toString());
        out.writeUTF(list.version().digest());
        Map<X500Principal, List<Serial>> byIssuer =
                list.revoked().stream().collect(Collectors.groupingBy(Serial::issuer));
        out.writeInt(byIssuer.size());
        for (Map.Entry<X500Principal, List<Serial>> issuer : byIssuer.entrySet()) {
            writeBytes(out, issuer.getKey().getEncoded());
            out.writeInt(issuer.getValue().size());
            for (Serial serial : issuer.getValue()) {
                writeBytes(out, serial.number().toByteArray());
            }
        }
    }

    private static void writeBytes(DataOutputStream out, byte[] bytes) throws IOException {
        out.writeInt(bytes.length);
        out.write(bytes);
    }
}
