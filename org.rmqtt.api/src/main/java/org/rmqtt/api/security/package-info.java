/**
 * Who may connect and what they may do: contracts that security plug-ins implement and register as services, asked in the
 * order of {@code service.ranking}, the highest first.
 *
 * <p>A plug-in whose rules or users have changed sets the properties of its service anew: then the broker forgets the verdicts
 * that it has kept and looks at every connected client again. A plug-in that throws decides nothing for
 * others: the request is refused.
 */
@Export
@Version("1.10.0")
package org.rmqtt.api.security;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
