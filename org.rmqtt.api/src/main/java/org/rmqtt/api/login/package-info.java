/** How operators sign in to the dashboard, the HTTP API and the web console. */
@Export
@Version("1.0.0")
package org.rmqtt.api.login;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
