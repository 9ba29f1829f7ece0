/** Certificates and private keys from files as people save them. Consumers import {@code [1.0,2.0)}. */
@Export
@Version("1.8.0")
package org.rmqtt.api.tls;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
