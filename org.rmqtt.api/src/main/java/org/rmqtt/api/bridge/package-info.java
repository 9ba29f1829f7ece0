/** What operators see of bridges, and do to them. */
@Export
@Version("1.6.0")
package org.rmqtt.api.bridge;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
