package org.rmqtt.cluster.raft.settings;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.rmqtt.api.cluster.PeerSettings;
import org.rmqtt.api.cluster.Peers;
import org.rmqtt.api.config.ConfigValues;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.SettingsCheck;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.tls.SecretTls;

/** Checks whether the node can open both cluster ports, and whether {@link SettingsReader} accepts its settings. */
final class RaftStartCheck implements SettingsCheck {
    @Override
    public List<Finding> checkStart(Table settings, Map<String, Object> node) {
        List<Finding> ofPorts = checkPorts(settings, node);
        if (!ofPorts.isEmpty()) {
            return ofPorts;
        }
        long id = Long.parseLong(String.valueOf(node.get("node.id")));
        String bind = bindAddress(settings, id);
        List<Finding> found = readerFindings(settings, id, withoutHostName(bind));
        return !found.isEmpty() && ConfigValues.resolvesToLoopback(bind) ? readerFindings(settings, id, bind) : found;
    }

    private static List<Finding> readerFindings(Table settings, long id, String bind) {
        Map<String, Object> properties = settings.properties();
        properties.put("laddr", bind);
        List<Finding> found = Finding.ofParser(
                "", () -> SettingsReader.read(SettingsReader.CHECK.as(RaftConfig.class, properties), id, Path.of("")));
        // checkUsable reports the files
        return found.stream()
                .filter(finding -> !finding.path().startsWith("tls."))
                .toList();
    }

    private static String bindAddress(Table settings, long id) {
        if (!settings.text("laddr").isEmpty()) {
            return settings.text("laddr");
        }
        return DiscoverySettings.seeds(settings.texts("discovery.seeds"), 1).isEmpty()
                ? Peers.parse(settings.texts("raft_peer_addrs").toArray(String[]::new))
                        .addresses()
                        .getOrDefault(id, "")
                : "0.0.0.0:" + settings.number("discovery.raft_port");
    }

    /** A host name may resolve only on the node itself, so settings that are valid for a public address need no lookup. */
    private static String withoutHostName(String address) {
        return ConfigValues.isLoopback(address)
                ? address
                : address.replaceFirst("^[^:]*[A-Za-z][^:]*:(?=\\d+$)", "0.0.0.0:");
    }

    private static List<Finding> checkPorts(Table settings, Map<String, Object> node) {
        try {
            if (DiscoverySettings.seeds(settings.texts("discovery.seeds"), 1).isEmpty()) {
                return ConfigValues.isLoopback(settings.text("laddr"))
                        ? PeerSettings.checkStart(settings, node)
                        : PeerSettings.checkStart(settings, node, "raft_peer_addrs");
            }
        } catch (IllegalArgumentException e) {
            return List.of(Finding.invalid("discovery.seeds", "discovery.seeds: " + e.getMessage()));
        }
        boolean hasSecretTls = settings.text("secret").length() >= SecretTls.MIN_LENGTH
                && settings.text("tls.certificate").isEmpty()
                && !settings.flag("insecure");
        return hasSecretTls ? List.of() : List.of(Finding.invalid("discovery.seeds", DiscoverySettings.NEEDS_SECRET));
    }

    @Override
    public List<Finding> checkUsable(Table settings, Function<String, Path> files) {
        return PeerSettings.checkFiles(settings);
    }
}
