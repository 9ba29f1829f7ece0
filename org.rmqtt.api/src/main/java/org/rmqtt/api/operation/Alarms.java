package org.rmqtt.api.operation;

import java.util.List;
import org.osgi.annotation.versioning.ProviderType;

/** The alarms of this node; a service of {@code rmqtt-http-api}. Thread-safe. */
@ProviderType
public interface Alarms {
    /** Looks at the node, and gives the alarms that last. Blocks shortly. */
    List<Alarm> look();
}
