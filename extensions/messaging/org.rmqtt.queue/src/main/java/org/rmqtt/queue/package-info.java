/**
 * The plug-in {@code rmqtt-queue}. The node that reads a queue runs its {@link org.rmqtt.queue.Dispatcher}, and every node runs an {@link
 * org.rmqtt.queue.Agent} for its own consumers. They exchange frames over links. Nothing here is stored: when either end restarts, the messages in
 * flight are delivered again.
 */
package org.rmqtt.queue;
