package org.rmqtt.transport.tls;

import java.nio.file.Path;

/**
 * The files of a listener's second certificate, for clients that support ECDSA.
 *
 * @param certificate the chain
 * @param key the private key; may be the same file
 */
public record EcdsaFiles(Path certificate, Path key) {}
