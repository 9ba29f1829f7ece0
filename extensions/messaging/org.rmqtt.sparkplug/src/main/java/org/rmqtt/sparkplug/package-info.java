/** The plug-in {@code rmqtt-sparkplug}: a Sparkplug Aware MQTT Server, Sparkplug 3.0 section 10.1.4. */
package org.rmqtt.sparkplug;
