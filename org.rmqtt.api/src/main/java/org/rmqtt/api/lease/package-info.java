/** What the core offers to a queue plug-in: leases of stored messages, and the way to consumers on any node. */
@Export
@Version("1.4.0")
package org.rmqtt.api.lease;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
