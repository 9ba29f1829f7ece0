/** MQTT over QUIC: a connection stays on the loop of its socket, and reaches its session through a channel that can move. */
package org.rmqtt.transport.quic;
