/** Creates the certificates and CRLs of a small CA. Bouncy Castle encodes them, and the JDK signs them. */
package org.rmqtt.tools.x509;
