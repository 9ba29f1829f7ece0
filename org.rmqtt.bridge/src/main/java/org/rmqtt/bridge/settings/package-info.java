/** The keys of all bridges with their defaults, in one place. The loader of the configuration has a copy of this package. */
@Export
@Version("1.1.0")
package org.rmqtt.bridge.settings;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
