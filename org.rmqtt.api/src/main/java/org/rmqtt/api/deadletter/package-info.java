/** The dead-letter store of work queues and bridges. */
@Export
@Version("1.1.0")
package org.rmqtt.api.deadletter;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
