/** What operators are told and can fetch: alarms and back-ups. */
@Export
@Version("1.2.0")
package org.rmqtt.api.operation;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
