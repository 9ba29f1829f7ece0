/** The engine of all bridges. A plug-in extends {@link org.rmqtt.bridge.BridgePlugin} and brings a {@link org.rmqtt.bridge.Link}. */
@Export
@Version("2.6.0")
package org.rmqtt.bridge;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
