package org.rmqtt.api.operation;

/**
 * Something that an operator should look at. Times are milliseconds since the epoch.
 *
 * @param nodeId the node that has seen it
 * @param kind such as {@code disk}
 * @param subject the listener, node or client that it is about, or an empty string
 * @param text in plain words; may change while it lasts
 * @param untilMillis 0 while it lasts
 */
public record Alarm(long nodeId, String kind, String subject, String text, long sinceMillis, long untilMillis) {}
