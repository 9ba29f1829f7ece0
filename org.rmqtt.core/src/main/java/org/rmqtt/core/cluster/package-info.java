/** This node's place in a cluster: joining and leaving, heartbeats, finding dead nodes, equal retained messages. */
package org.rmqtt.core.cluster;
