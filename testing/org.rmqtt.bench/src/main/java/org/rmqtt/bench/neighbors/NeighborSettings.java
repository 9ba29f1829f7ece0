package org.rmqtt.bench.neighbors;

import java.nio.file.Path;
import javax.net.ssl.SSLContext;

/**
 * What all measurements of a run share.
 *
 * @param home the built source tree whose broker is measured
 * @param directory for the brokers' files
 * @param jvmOptions of the brokers
 * @param seconds how long each troublemaker runs
 * @param certificate of the TLS listeners
 * @param key of that certificate
 * @param tls a client context that trusts that certificate
 */
public record NeighborSettings(
        Path home,
        Path directory,
        String jvmOptions,
        int warmUpSeconds,
        int seconds,
        Path certificate,
        Path key,
        SSLContext tls) {}
