/**
 * The limits of a node, by the resource that they divide.
 *
 * <ul>
 *   <li>{@code budget}: the CPU time of a loop, per turn
 *   <li>{@code memory}: the heap, for messages and for client state
 *   <li>{@code capacity}: whether a queue or a node's storage accepts more messages
 *   <li>{@code space}: the last tenth of a shared store, which is reserved for small owners
 *   <li>{@code throttle}: the record of the clients that a limit has slowed down
 * </ul>
 */
package org.rmqtt.core.limits;
