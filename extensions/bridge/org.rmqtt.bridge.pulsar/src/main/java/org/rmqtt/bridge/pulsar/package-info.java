/** Bridges to and from Apache Pulsar. */
package org.rmqtt.bridge.pulsar;
