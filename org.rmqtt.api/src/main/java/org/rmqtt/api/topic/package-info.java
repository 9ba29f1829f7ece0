/** The indexes that match topic names with topic filters. */
@Export
@Version("1.1.0")
package org.rmqtt.api.topic;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
