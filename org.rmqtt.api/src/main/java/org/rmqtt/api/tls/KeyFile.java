package org.rmqtt.api.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * A file with certificates, keys or both, taken apart but not yet understood.
 *
 * @param path which one
 * @param blocks its parts in their order; binary files have one
 */
record KeyFile(Path path, List<Block> blocks) {
    /** A file of all authorities of the world has a quarter of it. */
    private static final int MAX_BYTES = 4 * 1024 * 1024;

    private static final String BEGIN = "-----BEGIN ";
    private static final String END = "-----END ";
    private static final String DASHES = "-----";
    private static final Set<String> CERTIFICATES =
            Set.of("CERTIFICATE", "X509 CERTIFICATE", "TRUSTED CERTIFICATE", "PKCS7");
    private static final int JAVA_KEY_STORE = 0xFE;

    /**
     * A part.
     *
     * @param type what PEM calls it; {@code PKCS12} for such a file
     * @param header lines in front of the content, as keys with a password in OpenSSL's old form have them
     * @param content in DER
     */
    record Block(String type, String header, byte[] content) {
        boolean isKey() {
            return type.endsWith("PRIVATE KEY");
        }

        boolean isCertificate() {
            return CERTIFICATES.contains(type);
        }

        boolean isStore() {
            return type.equals(Der.PKCS12);
        }
    }

    /** Reads a file; whatever is in it. */
    static KeyFile read(Path path) {
        byte[] content;
        try (InputStream in = Files.newInputStream(path)) {
            content = in.readNBytes(MAX_BYTES + 1);
        } catch (IOException e) {
            throw new IllegalArgumentException(path + " cannot be read: " + reason(e), e);
        }
        if (content.length > MAX_BYTES) {
            throw new IllegalArgumentException(path + " is too large for a certificate file");
        }
        if (content.length > 0 && (content[0] & 0xFF) == Der.SEQUENCE) {
            return new KeyFile(path, List.of(new Block(Der.kind(content), "", content)));
        }
        if (content.length > 0 && (content[0] & 0xFF) == JAVA_KEY_STORE && !startsWith(content, 0xFE, 0xFF)) {
            throw new IllegalArgumentException(path + " is a legacy Java key store;"
                    + " convert it with keytool -importkeystore -deststoretype pkcs12");
        }
        return new KeyFile(path, blocks(path, new String(content, charset(content))));
    }

    /** Takes PEM text that is not in a file of its own; {@code source} stands for it in messages. */
    static KeyFile of(String source, String pem) {
        Path label = Path.of(source);
        return new KeyFile(label, blocks(label, pem));
    }

    private static String reason(IOException failure) {
        if (failure instanceof NoSuchFileException) {
            return "no such file";
        }
        return failure instanceof AccessDeniedException ? "permission denied" : failure.toString();
    }

    private static boolean startsWith(byte[] content, int first, int second) {
        return content.length > 1 && (content[0] & 0xFF) == first && (content[1] & 0xFF) == second;
    }

    /** Windows' shell writes UTF-16 with a mark; all others have ASCII where it matters. */
    private static Charset charset(byte[] content) {
        return startsWith(content, 0xFE, 0xFF) || startsWith(content, 0xFF, 0xFE)
                ? StandardCharsets.UTF_16
                : StandardCharsets.ISO_8859_1;
    }

    /** What is between and around the blocks says nothing to us, such as the attributes that openssl pkcs12 writes. */
    private static List<Block> blocks(Path path, String text) {
        List<Block> blocks = new ArrayList<>();
        int begin = text.indexOf(BEGIN);
        while (begin >= 0) {
            int typeEnd = text.indexOf(DASHES, begin + BEGIN.length());
            String type = typeEnd < 0 ? "" : text.substring(begin + BEGIN.length(), typeEnd);
            String last = END + type + DASHES;
            int end = text.indexOf(last, begin);
            if (end < 0) {
                throw new IllegalArgumentException(path + " is truncated: its " + type + " block has no END line");
            }
            blocks.add(block(path, type, text.substring(typeEnd + DASHES.length(), end)));
            begin = text.indexOf(BEGIN, end + last.length());
        }
        return blocks;
    }

    private static Block block(Path path, String type, String body) {
        String lines = body.replace("\r", "").strip();
        int content = lines.contains(":") ? Math.max(0, lines.indexOf("\n\n")) : 0;
        try {
            byte[] der = Base64.getDecoder().decode(lines.substring(content).replaceAll("\\s", ""));
            return new Block(type, lines.substring(0, content), der);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(path + " has a damaged " + type + " block", e);
        }
    }

    /** All certificates, each once; there is at least one. */
    List<X509Certificate> certificates(String password) {
        Set<X509Certificate> found = new LinkedHashSet<>();
        for (Block block : blocks) {
            if (block.isStore()) {
                found.addAll(store(block, password).chain());
            } else if (block.isCertificate()) {
                found.addAll(certificates(block));
            }
        }
        if (found.isEmpty()) {
            throw new IllegalArgumentException(path + whatItIs("a certificate"));
        }
        return List.copyOf(found);
    }

    private List<X509Certificate> certificates(Block block) {
        try {
            CertificateFactory factory = CertificateFactory.getInstance("X.509");
            List<X509Certificate> found = new ArrayList<>();
            InputStream in = new ByteArrayInputStream(block.content());
            if (block.type().equals("PKCS7")) {
                for (Certificate each : factory.generateCertificates(in)) {
                    found.add((X509Certificate) each);
                }
            } else {
                found.add((X509Certificate) factory.generateCertificate(in));
            }
            return found;
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException(path + " has a damaged certificate: " + e.getMessage(), e);
        }
    }

    /** All certificate revocation lists; there may be none. */
    List<X509CRL> revocationLists() {
        List<X509CRL> found = new ArrayList<>();
        for (Block block : blocks) {
            if (block.type().equals("X509 CRL")) {
                found.addAll(KeyMaterial.revocationLists(path.toString(), block.content()));
            }
        }
        return found;
    }

    /** The first private key. */
    PrivateKey key(String password) {
        for (Block block : blocks) {
            if (block.isStore()) {
                return store(block, password).key();
            }
            if (block.isKey()) {
                try {
                    return PrivateKeys.read(block, password);
                } catch (GeneralSecurityException e) {
                    throw new IllegalArgumentException(path + ": " + e.getMessage(), e);
                }
            }
        }
        throw new IllegalArgumentException(path + whatItIs("a private key"));
    }

    private KeyMaterial store(Block block, String password) {
        try {
            return KeyStores.read(block.content(), password);
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException(path + " " + e.getMessage(), e);
        }
    }

    /** Says what the file is in place of what was looked for. */
    private String whatItIs(String wanted) {
        if (blocks.isEmpty()) {
            return " is not " + wanted + ": it contains no PEM, DER or PKCS#12 data";
        }
        Block first = blocks.get(0);
        String found = switch (first.type()) {
            case "CERTIFICATE REQUEST", "NEW CERTIFICATE REQUEST" -> "a certificate signing request";
            case "PUBLIC KEY", "RSA PUBLIC KEY" -> "a public key";
            default -> first.isKey() ? "a private key" : first.isCertificate() ? "a certificate" : first.type();
        };
        return " is " + found + ", not " + wanted;
    }
}
