package org.rmqtt.api.operation;

import java.nio.file.Path;
import java.util.concurrent.CompletionStage;
import org.osgi.annotation.versioning.ConsumerType;

/** A service of a plug-in whose data belongs into the back-up of a node. */
@ConsumerType
public interface Backup {
    /** Puts what is kept at one moment into a folder, under a name of its own. */
    CompletionStage<?> into(Path folder);
}
