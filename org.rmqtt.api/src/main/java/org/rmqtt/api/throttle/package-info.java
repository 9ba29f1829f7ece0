/** Which clients the broker slows down, and why. */
@Export
@Version("1.0.0")
package org.rmqtt.api.throttle;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
