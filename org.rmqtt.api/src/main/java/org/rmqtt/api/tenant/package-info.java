/**
 * Multi-tenancy. A plug-in registers a {@link org.rmqtt.api.tenant.TenantResolver}, which assigns clients to tenants; the
 * broker then confines each client to the topics and client ids of its {@link org.rmqtt.api.tenant.Tenant}.
 */
@Export
@Version("1.1.0")
package org.rmqtt.api.tenant;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
