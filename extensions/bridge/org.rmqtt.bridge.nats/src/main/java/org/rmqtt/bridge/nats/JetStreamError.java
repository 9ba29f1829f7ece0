package org.rmqtt.bridge.nats;

/** What JetStream's rejection of a message says about that message. */
enum JetStreamError {
    /** The stream will never accept this message. */
    MESSAGE,
    /** The stream accepts nothing any more. */
    STREAM,
    /** A limit or an outage; the message is sent again. */
    OTHER;

    private static final int MESSAGE_TOO_LARGE = 10_054;
    private static final int STORE_FAILED = 10_077;
    private static final int HEADERS_TOO_LARGE = 10_097;
    private static final int SEALED = 10_109;

    static JetStreamError of(int code, String description) {
        return switch (code) {
            case MESSAGE_TOO_LARGE, HEADERS_TOO_LARGE -> MESSAGE;
            // the same code reports a full stream; older servers misspell the text
            case STORE_FAILED -> description.matches("(?s).*message too? large.*") ? MESSAGE : OTHER;
            case SEALED -> STREAM;
            default -> OTHER;
        };
    }
}
