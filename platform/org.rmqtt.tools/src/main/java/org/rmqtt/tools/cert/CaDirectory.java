package org.rmqtt.tools.cert;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.rmqtt.api.tls.SubjectNames;
import org.rmqtt.tools.init.Installer;
import org.rmqtt.tools.init.PrivateFiles;
import org.rmqtt.tools.init.Setup;
import org.rmqtt.tools.x509.LocalCa;
import org.rmqtt.tools.x509.Pem;

/**
 * Where the files of the CA are. They are all PEM; there is no database. {@code issued/NAME/SERIAL.pem} is a copy of each certificate,
 * so that it can be revoked after its file has been replaced or moved to a device.
 */
final class CaDirectory {
    static final String CA = "ca.pem";
    static final String CRL = "crl.pem";
    static final String SERVER_FILE = "server.pem";

    /** The name of a single node's certificate. */
    private static final String SINGLE_NODE = "server";

    private static final String CERTS = "certs";
    private static final String ISSUED = Installer.ISSUED;

    /** The successor of an old copy of {@code crl.pem} would readmit devices. No device's name begins with a dot. */
    private static final String LATEST_CRL = ISSUED + "/.crl.pem";

    static final Set<String> RESERVED = Set.of(SINGLE_NODE, CERTS, ISSUED, "plugins", "data");

    private final Path root;
    private final PrivateFiles files;
    private final X509Certificate ca;

    CaDirectory(Path root) throws IOException {
        if (Files.notExists(root.resolve(CA))) {
            throw new IllegalArgumentException(
                    root + " has no " + CA + "; expected a directory that rmqttd init has written without --cert");
        }
        this.root = root;
        files = new PrivateFiles(root);
        ca = Pem.readCertificate(root.resolve(CA));
    }

    Path root() {
        return root;
    }

    PrivateFiles files() {
        return files;
    }

    /** The configuration directory of the single node, and those of a cluster's nodes. */
    List<Path> homes() throws IOException {
        return Stream.concat(Stream.of(root), children(root).stream())
                .filter(each -> Files.exists(each.resolve("rmqtt.toml")) || Files.exists(each.resolve(SERVER_FILE)))
                .filter(each -> !each.equals(root.resolve(CERTS)))
                .toList();
    }

    /** The current certificate of a name. The file need not exist. */
    Path certificateFile(String name) throws IOException {
        for (Path home : homes()) {
            if (nameOf(home).equals(name)) {
                return home.resolve(SERVER_FILE);
            }
        }
        return root.resolve(CERTS).resolve(DeviceNames.fileName(name) + ".pem");
    }

    static Path keyFile(Path certificateFile) {
        return certificateFile.resolveSibling(
                certificateFile.getFileName().toString().replaceFirst("pem$", "key"));
    }

    /** The second certificate of a server. The file need not exist. */
    static Path ecdsaFile(Path certificateFile) {
        return certificateFile.resolveSibling(
                certificateFile.getFileName().toString().replaceFirst("\\.pem$", "-ecdsa.pem"));
    }

    Path archiveFile(Issued issued) {
        return Installer.archiveFile(root, DeviceNames.fileName(issued.name()), issued.certificate());
    }

    private String nameOf(Path home) {
        return home.equals(root) ? SINGLE_NODE : home.getFileName().toString();
    }

    /** The primary certificates that the nodes use, as far as this CA has issued them. */
    List<Issued> ofNodes() throws IOException {
        List<Issued> found = new ArrayList<>();
        for (Path home : homes()) {
            if (Files.exists(home.resolve(SERVER_FILE))) {
                found.add(new Issued(nameOf(home), Pem.readCertificate(home.resolve(SERVER_FILE))));
            }
        }
        return found.stream().filter(this::isOwn).toList();
    }

    /** The same with their ECDSA certificates. A node runs without that one, so a damaged file must not block any command. */
    List<Issued> allOfNodes() throws IOException {
        List<Issued> found = new ArrayList<>(ofNodes());
        for (Path home : homes()) {
            readIfIntact(home.resolve(Setup.ECDSA_FILE))
                    .map(certificate -> new Issued(nameOf(home), certificate))
                    .filter(this::isOwn)
                    .ifPresent(found::add);
        }
        return found;
    }

    /** Empty if the file is missing or has no certificate. */
    static Optional<X509Certificate> readIfIntact(Path file) throws IOException {
        try {
            return Files.exists(file) ? Optional.of(Pem.readCertificate(file)) : Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Sorted by name, with the ECDSA certificates of a server last, and then from the oldest to the newest. */
    List<Issued> all() throws IOException {
        Set<Issued> found = new LinkedHashSet<>();
        for (Path directory : children(root.resolve(ISSUED))) {
            for (Path file : children(directory)) {
                if (file.toString().endsWith(".pem")) {
                    found.add(archived(directory.getFileName().toString(), Pem.readCertificate(file)));
                }
            }
        }
        found.addAll(allOfNodes());
        return found.stream()
                .sorted(Comparator.comparing(Issued::name)
                        .thenComparing(Issued::isEcdsa)
                        .thenComparing(each -> each.certificate().getNotBefore().toInstant()))
                .toList();
    }

    /** The directory of a device may have an encoded or shortened name. */
    private static Issued archived(String directory, X509Certificate certificate) {
        String commonName = SubjectNames.commonName(certificate.getSubjectX500Principal());
        Issued issued = new Issued(directory, certificate);
        return issued.isDevice() && commonName != null ? new Issued(commonName, certificate) : issued;
    }

    private boolean isOwn(Issued issued) {
        try {
            issued.certificate().verify(ca.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    /**
     * The published CRL, and the latest one that was written here. None in a directory from an earlier release. A new list in place of a
     * lost one would readmit the revoked devices.
     */
    List<X509CRL> crls() throws IOException {
        Path file = root.resolve(CRL);
        if (Files.notExists(file) && Files.notExists(root.resolve(ISSUED))) {
            return List.of();
        } else if (Files.notExists(file)) {
            throw new IllegalArgumentException(file + " is missing; restore it from a node or a backup");
        }
        X509CRL list = readCrl(file);
        Path latest = root.resolve(LATEST_CRL);
        return Files.exists(latest) ? List.of(list, readCrl(latest)) : List.of(list);
    }

    private X509CRL readCrl(Path file) throws IOException {
        X509CRL list = Pem.readCrl(file);
        try {
            list.verify(ca.getPublicKey());
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException(file + " is not signed by " + root.resolve(CA), e);
        }
        return list;
    }

    /** The CRL, which is created if there has never been one. */
    X509CRL requireCrl(LocalCa signer) throws IOException, GeneralSecurityException {
        List<X509CRL> existing = crls();
        if (!existing.isEmpty()) {
            return signer.merge(existing.get(0), existing.get(existing.size() - 1));
        }
        X509CRL empty = signer.emptyCrl();
        publish(empty);
        return empty;
    }

    /** Publishes a CRL that has new revocations. */
    void publishRevocations(X509CRL list) throws IOException, GeneralSecurityException {
        try {
            files.put(root.resolve(LATEST_CRL), Pem.of(list));
            publish(list);
        } catch (IOException e) {
            throw new IOException(
                    "the certificate is still valid, because " + root.resolve(CRL) + " cannot be updated (" + e
                            + "); repeat the command when that is fixed, and ban the device until then",
                    e);
        }
    }

    /** Writes the CRL here and to each node's directory, and the CA's certificate where that is missing. */
    void publish(X509CRL list) throws IOException, GeneralSecurityException {
        for (Path home :
                Stream.concat(Stream.of(root), homes().stream()).distinct().toList()) {
            files.put(home.resolve(CRL), Pem.of(list));
            if (Files.notExists(home.resolve(CA))) {
                files.put(home.resolve(CA), Pem.of(ca));
            }
        }
    }

    private static List<Path> children(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> children = Files.list(directory)) {
            return children.sorted().toList();
        }
    }
}
