/** The failure policy that work queues and bridges share. */
@Export
@Version("1.1.0")
package org.rmqtt.api.retry;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
