package org.rmqtt.api.broker;

/**
 * Where plug-ins would send a message.
 *
 * @param topic after all rewriting, and mounted for a tenant's client
 * @param receiver the one client that the topic names; null if it is for subscribers
 */
public record Destination(String topic, String receiver) {}
