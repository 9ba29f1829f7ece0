/** The files that {@code rmqttd init} writes. */
package org.rmqtt.tools.init;
