/**
 * This node's place in a Raft cluster: joining and leaving, heartbeats, failure detection and the repair of retained messages. Outside this
 * package and those below it, only {@code broker} and {@code broadcast} may use them.
 */
package org.rmqtt.core.cluster;
