/**
 * Where the broker keeps what must outlive its process: sessions with their messages, retained and delayed messages, wills.
 */
@Export
@Version("1.5.0")
package org.rmqtt.api.journal;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
