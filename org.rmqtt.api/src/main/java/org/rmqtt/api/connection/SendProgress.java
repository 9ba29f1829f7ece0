package org.rmqtt.api.connection;

/**
 * How far the output of a connection has got, as far as the transport can tell.
 *
 * @param deliveredBytes how many bytes have reached the peer since the connection opened
 * @param pendingBytes about how many more are buffered or in transit; 0 if none are
 */
public record SendProgress(long deliveredBytes, long pendingBytes) {
    /** For a transport that cannot tell: what is sent counts as delivered. */
    public static final SendProgress UNKNOWN = new SendProgress(0, 0);
}
