/** Plug-ins as subscribers and publishers, with the promises that clients have. */
@Export
@Version("1.5.0")
package org.rmqtt.api.feed;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
