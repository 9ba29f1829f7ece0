/**
 * Messages for clients that subscribe after they were published.
 */
@Export
@Version("1.2.0")
package org.rmqtt.api.backlog;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
