package org.rmqtt.tools.cert;

import java.io.Closeable;
import java.io.IOException;
import java.io.PrintStream;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.cert.X509CRL;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.rmqtt.support.lock.FolderLock;
import org.rmqtt.tools.init.Setup;
import org.rmqtt.tools.x509.LocalCa;
import org.rmqtt.tools.x509.Pem;
import org.rmqtt.tools.x509.SigningRequest;

/** The commands that change a CA's directory. They lock it, and refuse a request with an {@link IllegalArgumentException}. */
public final class CertCommands implements Closeable {
    /** The default port of the listener for devices. */
    public static final String DEVICE_PORT = "8884";

    private static final String LOCK = "cert.lock";

    private final CaDirectory directory;
    private final LocalCa ca;
    private final PrintStream out;
    private final Instructions instructions;
    private final FolderLock lock;

    /** Reads the CA, and waits for another command that has the directory. */
    public CertCommands(Path root, Path caKey, PrintStream out) throws IOException {
        directory = new CaDirectory(root);
        require(Files.exists(caKey), caKey + " does not exist; pass the CA's private key as --ca-key");
        ca = LocalCa.read(root.resolve(CaDirectory.CA), caKey);
        this.out = out;
        instructions = new Instructions(directory, out);
        lock = FolderLock.take(root, LOCK, FolderLock.PATIENCE_MILLIS);
        directory.files().handOver(List.of(root.resolve(LOCK)));
    }

    /** Issues a client certificate whose common name is the device's user name. */
    public void issueDevice(String name, CertOptions options) throws IOException, GeneralSecurityException {
        DeviceNames.require(name);
        for (Path home : directory.homes()) {
            require(
                    !new NodeSettings(home).hasPasswordUser(name),
                    name + " is a user in " + home.resolve("passwd") + "; give the device another name");
        }
        issue(name, directory.certificateFile(name), List.of(), options);
    }

    /** Issues a server certificate for a host. */
    public void issueServer(String host, CertOptions options) throws IOException, GeneralSecurityException {
        Setup.requireHost(host);
        issue(nameOf(host), directory.certificateFile(nameOf(host)), List.of(host), options);
    }

    /** Issues the server certificate of an added node, which also has the names that all existing nodes have in common. */
    public void issueNode(String host, CertOptions options) throws IOException, GeneralSecurityException {
        Setup.requireHost(host);
        List<Issued> nodes = directory.ofNodes();
        List<String> hosts =
                new ArrayList<>(nodes.isEmpty() ? List.of() : nodes.get(0).hosts());
        for (Issued node : nodes) {
            hosts.retainAll(SharedKeys.ownHosts(node, directory));
        }
        hosts.add(host);
        issue(nameOf(host), directory.root().resolve(nameOf(host)).resolve(CaDirectory.SERVER_FILE), hosts, options);
        directory.publish(directory.requireCrl(ca));
    }

    private static String nameOf(String host) {
        return host.replace(':', '_');
    }

    private void issue(String name, Path file, List<String> hosts, CertOptions options)
            throws IOException, GeneralSecurityException {
        require(!CaDirectory.RESERVED.contains(name), "the name " + name + " is reserved");
        require(unrevoked(name).isEmpty(), name + " already has a certificate; renew or revoke it");
        Map<Path, String> files = new LinkedHashMap<>();
        PublicKey key;
        if (options.csr().isPresent()) {
            key = requestedKey(options.csr().get(), file);
        } else {
            KeyPair keys = ca.newKeys();
            key = keys.getPublic();
            files.put(CaDirectory.keyFile(file), Pem.of(keys.getPrivate()));
        }
        Issued issued = sign(name, hosts, key, options);
        files.put(directory.archiveFile(issued), Pem.of(issued.certificate()));
        files.put(file, Pem.of(issued.certificate()));
        if (options.csr().isEmpty() && needsEcdsa(issued)) {
            files.putAll(ecdsaFiles(issued, file, Optional.empty(), options));
        }
        directory.files().create(files, List.of());
        report(issued, file, files.containsKey(CaDirectory.ecdsaFile(file)));
    }

    private static boolean needsEcdsa(Issued issued) {
        return !issued.isDevice()
                && issued.certificate().getPublicKey().getAlgorithm().equals("RSA");
    }

    /** The files of a server's second certificate, in the order to write them. Without a key, it gets a new one. */
    private Map<Path, String> ecdsaFiles(Issued primary, Path primaryFile, Optional<PublicKey> key, CertOptions options)
            throws IOException, GeneralSecurityException {
        Path file = CaDirectory.ecdsaFile(primaryFile);
        KeyPair newKeys = LocalCa.newEcdsaKeys();
        Issued issued = new Issued(
                primary.name(), ca.issueEcdsa(primary.hosts(), key.orElse(newKeys.getPublic()), options.days()));
        Map<Path, String> files = new LinkedHashMap<>();
        files.put(directory.archiveFile(issued), Pem.of(issued.certificate()));
        if (key.isEmpty()) {
            files.put(CaDirectory.keyFile(file), Pem.of(newKeys.getPrivate()));
        }
        files.put(file, Pem.of(issued.certificate()));
        return files;
    }

    /**
     * Renews the second certificate of a server, or issues one that an earlier release has not. A server whose key is not stored here gets
     * no new key.
     *
     * @return whether the server has one now
     */
    private boolean renewEcdsa(Issued primary, Path primaryFile, CertOptions options, boolean hasNewKey)
            throws IOException, GeneralSecurityException {
        Path file = CaDirectory.ecdsaFile(primaryFile);
        boolean hasFile = !primary.isDevice() && Files.exists(file);
        boolean storesKeys = hasNewKey || Files.exists(CaDirectory.keyFile(primaryFile));
        if (!hasFile && !(needsEcdsa(primary) && storesKeys)) {
            return false;
        }
        Optional<PublicKey> key = Optional.empty();
        if (hasFile) {
            Issued old = new Issued(
                    primary.name(),
                    CaDirectory.readIfIntact(file)
                            .orElseThrow(() -> new IllegalArgumentException(
                                    file + " is not a certificate; move it and its key away")));
            require(
                    unrevoked(old.name()).contains(old),
                    file + " is revoked, or this CA has not issued it for " + old.name()
                            + "; move it and its key away");
            directory.files().put(directory.archiveFile(old), Pem.of(old.certificate()));
            boolean hasLostKey = storesKeys && Files.notExists(CaDirectory.keyFile(file));
            key = Optional.of(old.certificate().getPublicKey()).filter(any -> !hasNewKey && !hasLostKey);
        } else {
            Path keyFile = CaDirectory.keyFile(file);
            require(hasNewKey || Files.notExists(keyFile), keyFile + " has no certificate; move it away");
        }
        for (Map.Entry<Path, String> each :
                ecdsaFiles(primary, primaryFile, key, options).entrySet()) {
            directory.files().put(each.getKey(), each.getValue());
        }
        return true;
    }

    /** Replaces a certificate by a new one for the same key, a new key, or that of a CSR. The old one stays valid. */
    public void renew(String name, CertOptions options, boolean hasNewKey)
            throws IOException, GeneralSecurityException {
        require(!hasNewKey || options.csr().isEmpty(), "--new-key and --csr exclude each other");
        requireKnown(name);
        List<Issued> unrevoked =
                unrevoked(name).stream().filter(each -> !each.isEcdsa()).toList();
        require(!unrevoked.isEmpty(), name + " is revoked; issue a certificate with a new key");
        Path file = directory.certificateFile(name);
        Issued old =
                Files.exists(file) ? new Issued(name, Pem.readCertificate(file)) : unrevoked.get(unrevoked.size() - 1);
        require(unrevoked.contains(old), file + " is revoked, or this CA has not issued it for " + name);
        Optional<KeyPair> newKeys = hasNewKey ? Optional.of(ca.newKeys()) : Optional.empty();
        PublicKey key = options.csr().isPresent()
                ? requestedKey(options.csr().get(), file)
                : newKeys.map(KeyPair::getPublic).orElse(old.certificate().getPublicKey());
        Issued renewed = sign(name, old.isDevice() ? List.of() : SharedKeys.ownHosts(old, directory), key, options);
        // first, because a listener does not use an ECDSA certificate that lacks a name of the other one
        boolean hasEcdsa = renewEcdsa(renewed, file, options, hasNewKey);
        for (Issued each : List.of(old, renewed)) {
            directory.files().put(directory.archiveFile(each), Pem.of(each.certificate()));
        }
        if (newKeys.isPresent()) {
            directory
                    .files()
                    .put(CaDirectory.keyFile(file), Pem.of(newKeys.get().getPrivate()));
        }
        directory.files().put(file, Pem.of(renewed.certificate()));
        report(renewed, file, hasEcdsa);
        instructions.checkKey(file, "Renew it with --new-key");
        if (hasEcdsa) {
            instructions.checkKey(CaDirectory.ecdsaFile(file), "Move the key away, and renew it again");
        }
        List<String> dropped = old.hosts().stream()
                .filter(host -> !renewed.hosts().contains(host))
                .toList();
        if (!dropped.isEmpty()) {
            out.println("It is no longer valid for the other nodes: " + String.join(", ", dropped)
                    + ". If clients reach this node by such a name, renew it again with --host");
        }
    }

    private PublicKey requestedKey(Path csr, Path certificateFile) throws IOException, GeneralSecurityException {
        Path keyFile = CaDirectory.keyFile(certificateFile);
        require(Files.notExists(keyFile), keyFile + " exists; move it away to use the key of a CSR");
        PublicKey key = SigningRequest.readKey(csr);
        X509CRL crl = directory.requireCrl(ca);
        require(
                directory.all().stream()
                        .map(Issued::certificate)
                        .filter(crl::isRevoked)
                        .noneMatch(each -> Arrays.equals(each.getPublicKey().getEncoded(), key.getEncoded())),
                csr + " has the key of a revoked certificate; create a new key");
        return key;
    }

    /** A certificate without hosts is that of a device. */
    private Issued sign(String name, List<String> hosts, PublicKey key, CertOptions options)
            throws IOException, GeneralSecurityException {
        if (hosts.isEmpty()) {
            require(options.hosts().isEmpty(), "--host does not apply to a device");
            return new Issued(name, ca.issueDevice(name, key, options.days()));
        }
        List<String> all = Stream.concat(hosts.stream(), options.hosts().stream())
                .distinct()
                .toList();
        return new Issued(name, ca.issueServer(all, key, options.days()));
    }

    private void report(Issued issued, Path file, boolean hasEcdsa) throws IOException {
        out.println("Wrote " + file + ", valid until " + LocalDate.ofInstant(issued.expiry(), ZoneOffset.UTC));
        if (Files.exists(CaDirectory.keyFile(file))) {
            out.println("Its key is " + CaDirectory.keyFile(file));
        }
        if (hasEcdsa) {
            out.println("Wrote " + CaDirectory.ecdsaFile(file) + ", for clients that support ECDSA");
        }
        instructions.useCertificate(issued, file, hasEcdsa);
    }

    /** Revokes all certificates of a name. Repeating it completes an interrupted run. */
    public void revoke(String name) throws IOException, GeneralSecurityException {
        List<Issued> issued = requireKnown(name);
        SharedKeys shared = SharedKeys.of(name, unrevoked(name), directory);
        shared.requireOwnCertificates();
        directory.publishRevocations(ca.revoke(
                directory.requireCrl(ca),
                issued.stream()
                        .map(each -> each.certificate().getSerialNumber())
                        .toList()));
        issued.forEach(each -> out.println("Revoked " + name + ", serial " + each.serial()));
        Path ecdsa = CaDirectory.ecdsaFile(directory.certificateFile(name));
        if (Files.exists(ecdsa) && CaDirectory.readIfIntact(ecdsa).isEmpty()) {
            out.println("Warning: " + ecdsa
                    + " is not a certificate. If its serial is not listed above, revoke it with --serial");
        }
        out.println("Updated " + directory.root().resolve(CaDirectory.CRL));
        instructions.useCrl();
        shared.warn(out);
    }

    /** Revokes a certificate of which the directory may have no copy, such as one that was issued after its backup. */
    public void revokeSerial(String hex) throws IOException, GeneralSecurityException {
        String digits = hex.replace(":", "");
        require(digits.matches("\\p{XDigit}{1,40}"), "--serial: expected a hexadecimal serial number");
        BigInteger serial = new BigInteger(digits, 16);
        Optional<Issued> known = directory.all().stream()
                .filter(each -> each.certificate().getSerialNumber().equals(serial))
                .findAny();
        known.ifPresent(each -> require(
                each.isDevice(), "that is the server certificate of " + each.name() + "; revoke it by its name"));
        directory.publishRevocations(ca.revoke(directory.requireCrl(ca), List.of(serial)));
        out.println("Revoked " + known.map(Issued::name).orElse("a certificate that is not listed here") + ", serial "
                + serial.toString(16));
        out.println("Updated " + directory.root().resolve(CaDirectory.CRL));
        instructions.useCrl();
    }

    /** Adds a listener for the CA's devices to the configuration of each node. */
    public void listen(String address) throws IOException, GeneralSecurityException {
        require(
                address.matches("([\\w.-]+|\\[[\\p{XDigit}:.]+]):[1-9]\\d{0,4}")
                        && Integer.parseInt(address.replaceFirst(".*:", "")) <= 65_535,
                "--addr: expected HOST:PORT, such as 0.0.0.0:" + DEVICE_PORT);
        List<NodeSettings> nodes = new ArrayList<>();
        for (Path home : directory.homes()) {
            NodeSettings node = new NodeSettings(home);
            if (Files.exists(node.file())) {
                node.requireNoDeviceListener();
                nodes.add(node);
            }
        }
        require(!nodes.isEmpty(), directory.root() + " has no rmqtt.toml");
        directory.publish(directory.requireCrl(ca));
        for (NodeSettings node : nodes) {
            node.addDeviceListener(address, directory.files());
            out.println("Added " + NodeSettings.LISTENER + " on " + address + " to " + node.file());
            instructions.install(node, "ca.pem, crl.pem, plugins/rmqtt-auth-file.toml and rmqtt.toml");
        }
    }

    private List<Issued> requireKnown(String name) throws IOException {
        List<Issued> issued = named(name);
        require(
                !issued.isEmpty(),
                "no certificate is named " + name
                        + "; rmqttd cert list shows the names. Revoke an unlisted one with --serial");
        return issued;
    }

    private List<Issued> named(String name) throws IOException {
        return directory.all().stream().filter(each -> each.name().equals(name)).toList();
    }

    private List<Issued> unrevoked(String name) throws IOException, GeneralSecurityException {
        X509CRL crl = directory.requireCrl(ca);
        return named(name).stream()
                .filter(each -> !crl.isRevoked(each.certificate()))
                .toList();
    }

    private static void require(boolean isValid, String problem) {
        if (!isValid) {
            throw new IllegalArgumentException(problem);
        }
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
