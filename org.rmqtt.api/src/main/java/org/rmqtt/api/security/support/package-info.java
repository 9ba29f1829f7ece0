/** What security plug-ins have in common. */
@Export
@Version("1.5.0")
package org.rmqtt.api.security.support;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
