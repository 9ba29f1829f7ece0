/** Divides shared resources among clients, so that one client cannot stall the others. */
@Export
@Version("1.0.0")
package org.rmqtt.api.overload;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
