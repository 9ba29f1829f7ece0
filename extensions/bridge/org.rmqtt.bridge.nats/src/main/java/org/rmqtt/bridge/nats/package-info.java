/** Bridges to and from NATS, with or without JetStream. */
package org.rmqtt.bridge.nats;
