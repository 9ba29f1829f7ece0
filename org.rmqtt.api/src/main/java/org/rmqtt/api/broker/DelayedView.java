package org.rmqtt.api.broker;

import org.rmqtt.api.mqtt.Message;

/** A message that waits for its time, in milliseconds since the epoch. */
public record DelayedView(Message message, long dueMillis) {}
