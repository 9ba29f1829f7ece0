/** A journal in Redis, for this bundle and for plug-ins that keep something of their own. */
@Export
@Version("1.1.1")
package org.rmqtt.session.storage.redis;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
