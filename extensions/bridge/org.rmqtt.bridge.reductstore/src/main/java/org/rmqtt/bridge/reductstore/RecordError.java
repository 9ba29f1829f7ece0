package org.rmqtt.bridge.reductstore;

/** What the server's error for one record, such as {@code 409,A record ... already exists}, says about that record. */
enum RecordError {
    /** The record is stored. */
    NONE,
    /** A record with this timestamp exists. */
    TIMESTAMP_TAKEN,
    /** The server will never accept this record. */
    MESSAGE,
    /** The bucket has no room: for now, or for ever if the record is larger than its quota. */
    QUOTA,
    /** The record is sent again. The server answers 400 for broken uploads, and 409 while a bucket is being deleted. */
    OTHER;

    static RecordError of(String error) {
        if (error.isEmpty()) {
            return NONE;
        } else if (error.startsWith("409") && error.contains("already exists")) {
            return TIMESTAMP_TAKEN;
        } else if (error.matches("(413|422|431)\\b.*")) {
            return MESSAGE;
        }
        return error.matches("(?i).*quota.*") ? QUOTA : OTHER;
    }
}
