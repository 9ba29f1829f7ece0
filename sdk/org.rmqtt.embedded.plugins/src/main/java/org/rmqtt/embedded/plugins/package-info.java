/** Runs shipped plug-ins in an embedded broker, without an OSGi framework. Applications use {@code Rmqtt.Builder.plugin}. */
package org.rmqtt.embedded.plugins;
