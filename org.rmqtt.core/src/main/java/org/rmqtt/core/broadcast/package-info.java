/** A cluster without a shared log: each node is as it is alone, tells the others what it subscribes to, and has a stored queue for each. */
package org.rmqtt.core.broadcast;
