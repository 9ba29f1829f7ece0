package org.rmqtt.api.config;

/**
 * A service that exists while the {@linkplain ClusterConfig#revokeTable revocation} of a named table may not have reached its plug-in
 * through Config Admin, which needs a writable disk. The plug-in treats the table as disabled until the service is unregistered.
 */
public record SuspendedTable(String plugin, String name) {}
