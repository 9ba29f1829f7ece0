/** The broker's time, which a step of the system clock does not move. */
@Export
@Version("1.0.0")
package org.rmqtt.api.time;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
