/** What operators see of work queues, and do to them. */
@Export
@Version("1.1.0")
package org.rmqtt.api.queue;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
