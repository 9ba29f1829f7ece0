package org.rmqtt.bridge;

import java.util.List;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.rmqtt.api.config.MoreKeys;
import org.rmqtt.api.mqtt.Origin;

/** rmqtt-bridge-origin: while it runs, what bridges have brought does not go out by a bridge. They are known by their client ids. */
@Component(
        name = "org.rmqtt.bridge.origin",
        service = {},
        immediate = true)
public final class BridgeOrigin {
    /** Empty while it does not run. */
    private static volatile List<String> markers = List.of();

    @MoreKeys(
            withoutEffect =
                    @MoreKeys.NoEffect(
                            names = "attr_key",
                            why = "bridges query this plug-in directly and use no session attribute"))
    @interface Config {
        String ingress__marker() default ":ingress:";

        String egress__marker() default ":egress:";
    }

    @Activate
    @Modified
    void configure(Config config) {
        markers = Stream.of(config.ingress__marker(), config.egress__marker())
                .filter(marker -> !marker.isEmpty())
                .toList();
    }

    @Deactivate
    void deactivate() {
        markers = List.of();
    }

    static boolean isRunning() {
        return !markers.isEmpty();
    }

    static boolean marks(Origin origin) {
        List<String> now = markers;
        return !now.isEmpty()
                && (origin.kind() == Origin.Kind.BRIDGE
                        || origin.clientId() != null && now.stream().anyMatch(origin.clientId()::contains));
    }
}
