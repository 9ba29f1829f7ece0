package org.rmqtt.api.cluster;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.rmqtt.api.config.ConfigValues;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.tls.FileChecks;
import org.rmqtt.api.tls.SecretTls;

/**
 * The start check of a cluster plug-in that has the keys {@code node_grpc_addrs}, {@code tls.certificate}, {@code secret} and
 * {@code insecure}.
 */
public final class PeerSettings {
    private static final String NODE_ADDRESSES = "node_grpc_addrs";

    private PeerSettings() {}

    /** Reads the files of {@code tls.certificate}, {@code tls.key} and {@code tls.trusted}. */
    public static List<Finding> checkFiles(Table settings) {
        return new FileChecks(settings, Path::of)
                .identity("tls.certificate", "tls.key", "tls.key_password")
                .caBundle("tls.trusted")
                .findings();
    }

    /**
     * Finds what would keep a node from opening its cluster ports. The host name of an unprotected port is looked up, as the
     * plug-in does before it binds the port.
     *
     * @param node as in {@link org.rmqtt.api.config.SettingsCheck#checkStart}
     * @param tlsOnly the keys with the addresses of further ports, which the secret protects only if it is long enough for TLS
     */
    public static List<Finding> checkStart(Table settings, Map<String, Object> node, String... tlsOnly) {
        long id = Long.parseLong(node.get("node.id").toString());
        boolean hasTls = !settings.text("tls.certificate").isEmpty();
        List<String> keys = new ArrayList<>(List.of(NODE_ADDRESSES));
        keys.addAll(List.of(tlsOnly));
        List<Finding> findings = new ArrayList<>();
        boolean isOpen = false;
        for (String key : keys) {
            try {
                String own = Peers.parse(settings.texts(key).toArray(String[]::new))
                        .addresses()
                        .get(id);
                if (own == null) {
                    findings.add(Finding.invalid(key, key + " does not include this node, node " + id));
                }
                if (hasTls && settings.text(key).contains("_")) {
                    findings.add(
                            Finding.invalid(
                                    key,
                                    key
                                            + ": TLS between nodes cannot verify a host name that contains _; rename the host or use an alias"));
                }
                boolean isProtected = hasTls
                        || settings.flag("insecure")
                        || settings.text("secret").length() >= (key.equals(NODE_ADDRESSES) ? 1 : SecretTls.MIN_LENGTH);
                isOpen |= own != null && !isProtected && !ConfigValues.resolvesToLoopback(own);
            } catch (IllegalArgumentException e) {
                findings.add(Finding.invalid(key, key + ": " + e.getMessage()));
            }
        }
        if (hasTls == settings.text("tls.key").isEmpty()
                || hasTls == settings.text("tls.trusted").isEmpty()) {
            findings.add(Finding.invalid("tls", "tls.certificate, tls.key and tls.trusted must be set together"));
        }
        if (isOpen) {
            findings.add(Finding.invalid(
                    "",
                    "a non-loopback address requires tls.certificate, tls.key and tls.trusted"
                            + ", or a secret"
                            + (tlsOnly.length > 0 ? " of at least " + SecretTls.MIN_LENGTH + " characters" : "")
                            + "; in a network that only the nodes can reach, you can set insecure = true instead"));
        }
        return findings;
    }
}
