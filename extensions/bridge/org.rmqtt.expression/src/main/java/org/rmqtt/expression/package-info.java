/** CEL expressions over a message. No CEL type is visible outside this package. */
@Export
@Version("1.1.0")
package org.rmqtt.expression;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
