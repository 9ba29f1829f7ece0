/** Writes the certificates and CRLs of a small CA. The JDK can parse and verify them, but has no API that creates them. */
package org.rmqtt.tools.x509;
