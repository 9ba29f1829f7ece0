/** The keys that bridges have in common, and the parsers of their values. The configuration loader loads these classes from the jar. */
@Export
@Version("2.6.0")
package org.rmqtt.bridge.settings;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
