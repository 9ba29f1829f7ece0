/** Bridges to and from other MQTT brokers, on the codec of Netty. */
package org.rmqtt.bridge.mqtt;
