/** A journal in files, for this bundle and for plug-ins that keep something of their own. */
@Export
@Version("1.3.0")
package org.rmqtt.session.storage.disk;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
