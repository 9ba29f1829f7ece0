/** Who subscribes to what, as the way of a message reads it: made from the shared state, read by every loop without waiting. */
package org.rmqtt.core.routing;
