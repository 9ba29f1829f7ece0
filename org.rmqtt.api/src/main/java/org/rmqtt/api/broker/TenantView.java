package org.rmqtt.api.broker;

import org.rmqtt.api.tenant.TenantQuota;

/**
 * What one tenant uses on a node, and may use.
 *
 * @param retainedBytes of its retained messages, which are the same on all nodes
 * @param queuedBytes of the messages that are queued for its sessions on this node, in memory or on disk
 */
public record TenantView(
        String name, int sessions, int retainedMessages, long retainedBytes, long queuedBytes, TenantQuota quota) {}
