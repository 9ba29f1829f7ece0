/** What the program that runs the bundles provides: {@code rmqttd}, or another OSGi container. */
@Export
@Version("1.0.0")
package org.rmqtt.api.host;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
