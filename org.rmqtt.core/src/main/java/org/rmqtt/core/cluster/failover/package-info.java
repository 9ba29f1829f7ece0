/** Moves sessions between nodes: a new primary recovers the inbox from one replica. */
package org.rmqtt.core.cluster.failover;
