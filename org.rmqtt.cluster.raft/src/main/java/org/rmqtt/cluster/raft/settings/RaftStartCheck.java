package org.rmqtt.cluster.raft.settings;

import java.util.List;
import java.util.Map;
import org.rmqtt.api.cluster.PeerSettings;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.SettingsCheck;
import org.rmqtt.api.config.Table;

/** Tells {@code rmqttd check} whether the node can open both cluster ports. */
final class RaftStartCheck implements SettingsCheck {
    @Override
    public List<Finding> checkStart(Table settings, Map<String, Object> node) {
        return PeerSettings.checkStart(settings, node, "raft_peer_addrs");
    }
}
