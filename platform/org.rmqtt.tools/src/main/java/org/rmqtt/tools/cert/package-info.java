/** {@code rmqttd cert}: manages the certificates in a directory that {@code rmqttd init} has written. */
package org.rmqtt.tools.cert;
