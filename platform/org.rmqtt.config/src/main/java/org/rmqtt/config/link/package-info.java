/** {@code rmqttd link} and {@code POST /links}: adds links to the configuration of a running or stopped node, and removes them. */
package org.rmqtt.config.link;
