/** What operators ask of access control and do to it: explanations, bans, users. */
@Export
@Version("1.3.0")
package org.rmqtt.api.access;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
