/** Work queues: what the core offers to a queue plug-in, and what that offers to operators. */
@Export
@Version("1.0.0")
package org.rmqtt.api.queue;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
