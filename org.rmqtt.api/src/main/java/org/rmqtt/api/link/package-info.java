/** What the core and the plug-in {@code rmqtt-link} have in common. */
@Export
@Version("1.2.0")
package org.rmqtt.api.link;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
