/** Bridges to and from other MQTT brokers, on the codec of Netty. It is exported for the {@link org.rmqtt.bridge.mqtt.SessionHandler} of links. */
@Export
@Version("1.2.0")
package org.rmqtt.bridge.mqtt;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
