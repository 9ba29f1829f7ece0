/** Bridges to and from Apache Kafka. */
package org.rmqtt.bridge.kafka;
