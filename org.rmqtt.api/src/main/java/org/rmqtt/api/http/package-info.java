/** How plug-ins connect to servers, and send HTTP requests with a deadline. Consumers import {@code [1.0,2.0)}. */
@Export
@Version("1.3.0")
package org.rmqtt.api.http;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
