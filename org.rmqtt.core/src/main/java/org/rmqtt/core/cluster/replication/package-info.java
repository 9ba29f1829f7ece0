/** Replicates inboxes from their primary to followers, and chooses the followers. */
package org.rmqtt.core.cluster.replication;
