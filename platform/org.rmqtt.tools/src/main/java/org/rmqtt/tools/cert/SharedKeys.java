package org.rmqtt.tools.cert;

import static java.util.stream.Collectors.joining;
import static org.rmqtt.tools.init.Quoting.word;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.security.PublicKey;
import java.util.List;
import org.rmqtt.tools.init.Setup;

/**
 * The other nodes that use a key of a name that is being revoked. Earlier releases gave all nodes of a cluster the same key and certificate.
 *
 * @param revoked the certificates of that name
 */
record SharedKeys(String name, List<Issued> revoked, List<Issued> nodes, Path root) {
    static SharedKeys of(String name, List<Issued> revoked, CaDirectory directory) throws IOException {
        List<PublicKey> keys =
                revoked.stream().map(each -> each.certificate().getPublicKey()).toList();
        List<Issued> nodes = directory.allOfNodes().stream()
                .filter(node -> !node.name().equals(name)
                        && keys.contains(node.certificate().getPublicKey()))
                .toList();
        return new SharedKeys(name, revoked, nodes, directory.root());
    }

    /** The hosts of a certificate, without the names of the other nodes that have or had its key. */
    static List<String> ownHosts(Issued issued, CaDirectory directory) throws IOException {
        List<String> others = directory.all().stream()
                .filter(other -> !other.name().equals(issued.name())
                        && other.certificate()
                                .getPublicKey()
                                .equals(issued.certificate().getPublicKey()))
                .map(other -> Setup.canonical(other.name().replace('_', ':')))
                .toList();
        return issued.hosts().stream()
                .filter(host -> !others.contains(Setup.canonical(host)))
                .toList();
    }

    /** @throws IllegalArgumentException if the revocation would also revoke the current certificate of another node */
    void requireOwnCertificates() {
        List<Issued> affected = nodes.stream()
                .filter(node -> revoked.contains(new Issued(name, node.certificate())))
                .toList();
        if (!affected.isEmpty()) {
            throw new IllegalArgumentException("revoking " + name + " would also revoke " + names(affected)
                    + ", because they share a certificate, so nothing was changed."
                    + " First give each other node its own key, and copy its files to it:" + commands());
        }
    }

    /** A node that was renewed has its own certificate, but still the shared key. */
    void warn(PrintStream out) {
        if (!nodes.isEmpty()) {
            out.println("The private key of " + name + " is still used by " + names(nodes) + ". Give each its own key:"
                    + commands());
        }
    }

    private static String names(List<Issued> some) {
        return some.stream().map(Issued::name).distinct().collect(joining(", "));
    }

    private String commands() {
        return nodes.stream()
                .map(Issued::name)
                .distinct()
                .map(node -> System.lineSeparator() + "  rmqttd cert renew " + word(root) + " " + node + " --new-key")
                .collect(joining());
    }
}
