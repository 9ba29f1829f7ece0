/** The contract between {@code rmqtt-embedded} and {@code rmqtt-embedded-plugins} of the same version. Not for applications. */
package org.rmqtt.embedded.spi;
