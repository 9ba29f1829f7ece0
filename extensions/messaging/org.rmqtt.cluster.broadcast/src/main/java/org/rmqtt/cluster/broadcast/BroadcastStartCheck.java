package org.rmqtt.cluster.broadcast;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.rmqtt.api.cluster.PeerSettings;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.SettingsCheck;
import org.rmqtt.api.config.Table;

/** Checks whether the node can open its cluster port. */
final class BroadcastStartCheck implements SettingsCheck {
    @Override
    public List<Finding> checkStart(Table settings, Map<String, Object> node) {
        return PeerSettings.checkStart(settings, node);
    }

    @Override
    public List<Finding> checkUsable(Table settings, Function<String, Path> files) {
        return PeerSettings.checkFiles(settings);
    }
}
