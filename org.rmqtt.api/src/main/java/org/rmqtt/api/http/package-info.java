/** How plug-ins ask HTTP servers without being held up by them. Consumers import {@code [1.0,2.0)}. */
@Export
@Version("1.3.0")
package org.rmqtt.api.http;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
