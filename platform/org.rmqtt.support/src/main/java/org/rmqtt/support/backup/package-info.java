/**
 * Writes and restores the backup archive of a node. The launcher runs this package without a framework, so only
 * {@link org.rmqtt.support.backup.Snapshots} may use the broker's API.
 */
package org.rmqtt.support.backup;
