/** The commands {@code rmqttd init}, {@code cert} and {@code passwd}. The launcher parses their command lines. */
package org.rmqtt.tools;
