/** The plug-in {@code rmqtt-tenants}: which tenant a client belongs to, and the quotas of tenants. */
package org.rmqtt.tenants;
